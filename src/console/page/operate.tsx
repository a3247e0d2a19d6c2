import { useRef, useState } from 'preact/hooks';
import type { ClusterState } from '../view/mod.ts';
import { storedToken, storeToken } from './token.ts';

interface Action {
  readonly name: 'snapshot' | 'transfer-leadership' | 'suspend' | 'resume' | 'shutdown' | 'abort';
  readonly button: string;
  /** The consequence of the action, for the confirmation. */
  readonly consequence: string;
  readonly isEnd?: true;
}

const ACTIONS: readonly Action[] = [
  {
    name: 'snapshot',
    button: 'Take a snapshot',
    consequence:
      'All members store the state of their services. The cluster takes no messages until they have done so, which takes ' +
      'as long as your services need to write their state. Members then start from this snapshot.',
  },
  {
    name: 'transfer-leadership',
    button: 'Transfer leadership',
    consequence:
      'Another member becomes the leader, and this one follows it. Clients keep their sessions, and wait for a moment.',
  },
  {
    name: 'suspend',
    button: 'Suspend',
    consequence:
      'The cluster takes no more messages from clients, and no timers fire, until you resume it. Clients stay connected; ' +
      'what they offer is refused meanwhile.',
  },
  {
    name: 'resume',
    button: 'Resume',
    consequence: 'The cluster takes messages from its clients again.',
  },
  {
    name: 'shutdown',
    button: 'Shut down',
    consequence:
      'All members take a snapshot, and then exit. The cluster is down until you start its members again. They continue ' +
      'from the snapshot.',
    isEnd: true,
  },
  {
    name: 'abort',
    button: 'Abort',
    consequence:
      'All members exit immediately, without a snapshot. The cluster is down until you start its members again. They replay the ' +
      'log since the last snapshot, which may take long.',
    isEnd: true,
  },
];

/** Shows the actions for the leader. The operator has to confirm the consequences first. */
export function Operate({ cluster: { leader } }: { readonly cluster: ClusterState }) {
  const dialog = useRef<HTMLDialogElement>(null);
  const [action, setAction] = useState<Action>();
  if (leader === undefined) {
    return null;
  }
  const { url } = leader.machine;
  if (url !== undefined) {
    return (
      <p class="operate">
        Snapshots and shutdown: on <a href={url}>the console of {leader.machine.observation!.host}</a>, where the leader
        is.
      </p>
    );
  }
  const isSuspended = leader.view.state === 'SUSPENDED';
  const possible = ACTIONS.filter(({ name }) => (name === 'resume') === isSuspended);
  return (
    <fieldset class="operate" aria-label="Cluster controls">
      {possible.map((each) => (
        <button
          key={each.name}
          type="button"
          class={each.isEnd && 'end'}
          onClick={() => {
            setAction(each);
            dialog.current?.showModal();
          }}
        >
          {each.button} …
        </button>
      ))}
      <dialog ref={dialog} aria-labelledby="action" onClose={() => setAction(undefined)}>
        {action !== undefined && (
          <Confirmation action={action} directory={leader.view.directory} onDone={() => dialog.current?.close()} />
        )}
      </dialog>
    </fieldset>
  );
}

interface ConfirmationProps {
  readonly action: Action;
  readonly directory: string;
  readonly onDone: () => void;
}

function Confirmation({ action: { name, button, consequence, isEnd }, directory, onDone }: ConfirmationProps) {
  const [token, setToken] = useState(storedToken());
  const [state, setState] = useState<{ readonly text: string; readonly isBusy: boolean; readonly isDone: boolean }>();
  const send = async (event: Event) => {
    event.preventDefault();
    setState({ text: 'Waiting for the cluster …', isBusy: true, isDone: false });
    try {
      const { isDone, text } = await tell(token, directory, name);
      setState({ text, isBusy: false, isDone });
    } catch (error) {
      setState({ text: (error as Error).message, isBusy: false, isDone: false });
    }
  };
  return (
    <form onSubmit={send}>
      <h2 id="action">{button}?</h2>
      <p>{consequence}</p>
      <label>
        Token printed by <code>aeron console</code>
        <input
          type="password"
          required
          autoComplete="off"
          value={token}
          onInput={({ currentTarget }) => setToken(currentTarget.value.trim())}
        />
      </label>
      <p role="status">{state?.text}</p>
      <div class="choice">
        <button type="button" onClick={onDone}>
          {state?.isDone ? 'Close' : 'Cancel'}
        </button>
        {!state?.isDone && (
          <button type="submit" class={isEnd ? 'end' : 'main'} disabled={state?.isBusy}>
            {button}
          </button>
        )}
      </div>
    </form>
  );
}

async function tell(
  token: string,
  directory: string,
  action: string,
): Promise<{ readonly isDone: boolean; readonly text: string }> {
  const response = await fetch('action', {
    method: 'POST',
    headers: { authorization: `Bearer ${token}` },
    body: JSON.stringify({ directory, action }),
  });
  if (!response.ok) {
    throw new Error(await response.text());
  }
  storeToken(token);
  return response.json();
}
