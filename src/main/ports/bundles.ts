import type { Bundle, BundleFile } from '../../shared/model/bundle.ts';
import type { Cluster } from '../../shared/model/cluster.ts';
import type { Finding } from '../../shared/model/finding.ts';
import type { CallContext } from '../platform/call-context.ts';
import type { ReadRunner, WriteRunner } from './hosts.ts';

/** `bundle` is null if the directory could not be recognized as a bundle. */
export interface BundleReading {
  readonly bundle: Bundle | null;
  readonly findings: readonly Finding[];
}

/** A bundle file that is missing or damaged on a node. */
export interface StagingGap {
  readonly file: BundleFile;
  readonly reason: 'missing' | 'checksum';
}

export interface VerifyOptions {
  /** A private registry has the images, so a missing image archive is only a warning. */
  readonly registryServesImages?: boolean;
  /** File name → sha256, pinned in the site file. */
  readonly checksums?: Readonly<Record<string, string>>;
  /** Hashes every file again, because sizes and times on a removable disk can be forged. */
  readonly rehash?: boolean;
  /** The version that the user states. It blocks if the files are from another one. */
  readonly version?: string | undefined;
  /** Used only if the files do not reveal their version. */
  readonly fallbackVersion?: string;
}

export interface ChecksumImport {
  /** The files listed in the checksum file. */
  readonly names: readonly string[];
  /** How many checksums were added or removed. */
  readonly changed: number;
}

export interface BundleLibrary {
  /**
   * Reads an RKE2 or K3s bundle and hashes its files, except those whose size and time are unchanged since the last verification.
   * @throws MusterError `bundle-unreadable` if the directory cannot be read.
   */
  verify(ctx: CallContext, directory: string, options?: VerifyOptions): Promise<BundleReading>;
  /**
   * Adds or removes trusted checksums. They must come from another source than the bundle.
   * @throws MusterError `bad-input` if it is not a checksum file, or if it is in a bundle's directory.
   */
  trust(
    ctx: CallContext,
    request: { readonly path: string; readonly remove: boolean },
  ): Promise<ChecksumImport>;
  /**
   * The files that a node needs for its architecture and the cluster's network.
   * @throws MusterError `bundle-incomplete` naming the missing files.
   */
  filesFor(bundle: Bundle, cluster: Cluster, architecture: string): readonly BundleFile[];
  /** Computes the checksums on the node. */
  findGaps(ctx: CallContext, node: ReadRunner, files: readonly BundleFile[]): Promise<readonly StagingGap[]>;
  /**
   * Uploads only the files in `gaps`, and reports progress in bytes.
   * @throws MusterError `disk-full`, and other upload errors.
   */
  stage(
    ctx: CallContext,
    node: WriteRunner,
    request: { readonly bundle: Bundle; readonly gaps: readonly StagingGap[] },
  ): Promise<void>;
  /** Removes the bundle and its directory from a node, if they exist. */
  unstage(ctx: CallContext, node: WriteRunner): Promise<void>;
  /** The directory on the nodes, such as /var/lib/muster/bundle. */
  readonly stagingDirectory: string;
}
