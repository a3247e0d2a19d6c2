import { ageText, countText, type ServiceState } from '../view/mod.ts';
import { Table } from './table.tsx';

/** Shows the outbox of a service, if it has one. */
export function Effects({ report: { effects } }: Pick<ServiceState, 'report'>) {
  if (effects === undefined) {
    return null;
  }
  const { pausedBy, kinds, listed } = effects;
  return (
    <>
      {pausedBy !== undefined && (
        <p class="nothing" role="status">
          Effects are paused {pausedBy === 'restore' ? 'because the cluster was restored' : 'by an operator'}. Continue
          them with <code>{'aeron effects <members> resume'}</code>.
        </p>
      )}
      <Table
        caption="Effects"
        heads={['Name', '#Waiting', '#Running', '#Gave up', '#Outcome kept', '#Oldest']}
        rows={kinds.map(({ name, waiting, running, gaveUp, kept = 0, oldestMs, lacksWorker }) => ({
          key: name,
          cells: [
            <>
              {name} {lacksWorker && <span class="kind">no worker</span>}
            </>,
            countText(waiting),
            countText(running),
            countText(gaveUp),
            countText(kept),
            oldestMs > 0 ? ageText(oldestMs) : '–',
          ],
        }))}
      />
      {listed.length > 0 && (
        <>
          <Table
            caption="Effects that gave up"
            heads={['Key', 'Name', '#Attempts', 'Outcome', 'Last error']}
            rows={listed.map(({ key, name, attempts, error, isKept }) => ({
              key,
              cells: [key, name, countText(attempts), isKept ? 'kept' : 'unknown', error],
            }))}
          />
          <p class="nothing">
            Those with an unknown outcome may have happened. <code>{'aeron effects <members> retry'}</code> runs them
            again. For a kept outcome, it runs only the handler.
          </p>
        </>
      )}
    </>
  );
}
