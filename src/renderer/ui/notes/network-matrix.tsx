import { type Finding, matrixIn } from '../../../shared/model/finding.ts';
import { networkText as words } from '../../../shared/words/network.ts';
import { Mark } from '../mark.tsx';
import './network-matrix.css';

/** The result of the network test, if the findings include it. The findings name the ports, so each cell is only a mark. */
export function NetworkMatrix({ findings }: { readonly findings: readonly Finding[] }) {
  const matrix = matrixIn(findings);
  if (matrix === undefined) return null;
  const { hosts, problems } = matrix;
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: a region that scrolls must be reachable by keyboard.
    <section className="network-matrix" aria-label={words.title} tabIndex={0}>
      <h2 className="caption">{words.title}</h2>
      <table>
        <thead>
          <tr>
            <th scope="col">{words.corner}</th>
            {hosts.map((host, index) => (
              <th scope="col" key={host} title={host}>
                {index + 1}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {hosts.map((from, row) => (
            <tr key={from}>
              <th scope="row">
                {row + 1} {from}
              </th>
              {hosts.map((to, column) => (
                <Link key={to} from={from} to={to} failed={problems[row]?.[column] ?? null} />
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}

interface LinkProps {
  readonly from: string;
  readonly to: string;
  readonly failed: readonly string[] | null;
}

function Link({ from, to, failed }: LinkProps) {
  if (from === to) return <td />;
  if (failed === null) return <td title={words.link(from, to, words.untested)}>–</td>;
  const label = words.link(
    from,
    to,
    failed.length === 0 ? words.open : `${failed.join(', ')} ${words.failed}`,
  );
  return (
    <td title={label}>
      <Mark name={failed.length === 0 ? 'done' : 'failed'} size={16} label={label} />
    </td>
  );
}
