import { useEffect, useRef, useState } from 'react';
import { isInventoryPath } from '../../shared/rules/import/import-hosts.ts';
import { text } from '../../shared/words/text.ts';
import { isDialogOpen } from '../ui/keyboard.ts';

/** @param accept null for several files of any type. */
export function chooseFiles(accept: string | null, onFiles: (files: readonly File[]) => void): void {
  const input = document.createElement('input');
  input.type = 'file';
  input.accept = accept ?? '';
  input.multiple = accept === null;
  input.addEventListener('change', () => {
    const files = [...(input.files ?? [])];
    if (files.length > 0) onFiles(files);
  });
  input.click();
}

/** Replaces a dropped directory with its inventory files, named by their path in it. */
async function droppedFiles(transfer: DataTransfer): Promise<readonly File[]> {
  // The browser empties the transfer when the event ends, so read it before the first await.
  const files = [...transfer.files];
  const entries = [...transfer.items]
    .filter(({ kind }) => kind === 'file')
    .map((item) => item.webkitGetAsEntry());
  const expanded = files.map(async (file, index) => {
    const entry = entries[index];
    if (entry?.isDirectory !== true) return [file];
    const prefix = /^(?:group|host)_vars$/.test(entry.name) ? `${entry.name}/` : '';
    const below = await filesBelow(entry as FileSystemDirectoryEntry, prefix).catch(() => []);
    // The directory itself is then reported as unreadable.
    return below.length === 0 ? [file] : below;
  });
  return (await Promise.all(expanded)).flat();
}

async function filesBelow(directory: FileSystemDirectoryEntry, prefix: string): Promise<readonly File[]> {
  const reader = directory.createReader();
  const nextBatch = () =>
    new Promise<FileSystemEntry[]>((resolve, reject) => reader.readEntries(resolve, reject));
  const files: File[] = [];
  for (let batch = await nextBatch(); batch.length > 0; batch = await nextBatch()) {
    for (const entry of batch) files.push(...(await filesOf(entry, prefix + entry.name)));
  }
  return files;
}

async function filesOf(entry: FileSystemEntry, path: string): Promise<readonly File[]> {
  if (entry.isDirectory)
    return isInventoryPath(`${path}/`) ? filesBelow(entry as FileSystemDirectoryEntry, `${path}/`) : [];
  if (!isInventoryPath(path)) return [];
  const file = await new Promise<File>((resolve, reject) =>
    (entry as FileSystemFileEntry).file(resolve, reject),
  );
  return [new File([file], path)];
}

export interface FileDropProps {
  /** Null while drops are disabled. A dropped file is then ignored, so the browser never navigates to it. */
  readonly onFiles: ((files: readonly File[]) => void) | null;
}

/**
 * Accepts files dropped anywhere in the window, and shows a hint during the drag. Elements that handle drops themselves (terminals)
 * take priority. Drops are ignored while a dialog is open.
 */
export function FileDrop({ onFiles }: FileDropProps) {
  const [over, setOver] = useState(false);
  const handler = useRef(onFiles);
  handler.current = onFiles;
  useEffect(() => {
    const hasFiles = (event: DragEvent) => event.dataTransfer?.types.includes('Files') === true;
    const onOver = (event: DragEvent) => {
      if (!hasFiles(event)) return;
      if (event.defaultPrevented) return setOver(false);
      event.preventDefault();
      const isAccepted = handler.current !== null && !isDialogOpen();
      if (event.dataTransfer !== null) event.dataTransfer.dropEffect = isAccepted ? 'copy' : 'none';
      setOver(isAccepted);
    };
    const onLeave = (event: DragEvent) => {
      if (event.relatedTarget === null) setOver(false);
    };
    const onDrop = (event: DragEvent) => {
      setOver(false);
      if (!hasFiles(event) || event.defaultPrevented) return;
      event.preventDefault();
      if (isDialogOpen() || event.dataTransfer === null) return;
      void droppedFiles(event.dataTransfer).then((files) => handler.current?.(files));
    };
    addEventListener('dragover', onOver);
    addEventListener('dragleave', onLeave);
    addEventListener('drop', onDrop);
    return () => {
      removeEventListener('dragover', onOver);
      removeEventListener('dragleave', onLeave);
      removeEventListener('drop', onDrop);
    };
  }, []);
  if (!over) return null;
  return (
    <div className="drop-overlay">
      <p className="prose">{text.siteFile.drop}</p>
    </div>
  );
}
