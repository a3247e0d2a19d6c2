import { useEffect, useState } from 'preact/hooks';
import type { Answers, Progress, Question, Reply } from '../view/mod.ts';
import { storedToken } from './token.ts';

const REPEAT_MS = 2_000;
/** A question that takes long, such as a search among millions of keys, is repeated less often, but at least this often. */
const MAX_REPEAT_MS = 20_000;

/** The state of a question. */
export interface Asked<Q extends Question> {
  /** The last answer, and the question that it belongs to. It remains while the next question is under way. */
  readonly last?: { readonly question: Q; readonly answer: Answers[Q['kind']] } | undefined;
  readonly isWaiting: boolean;
  readonly progress?: Progress;
  readonly failure?: string;
  readonly needsToken?: boolean;
  readonly askAgain: () => void;
}

/** Asks the console whenever the question changes. If `isRepeated`, it keeps asking while the tab is visible. */
export function useAnswer<Q extends Question>(question: Q, isRepeated = false): Asked<Q> {
  const [state, setState] = useState<Omit<Asked<Q>, 'askAgain'>>({ isWaiting: true });
  const [attempt, setAttempt] = useState(0);
  const body = JSON.stringify(question);
  useEffect(() => {
    const leaving = new AbortController();
    let timer: ReturnType<typeof setTimeout> | undefined;
    const repeat = () => (document.hidden ? (timer = setTimeout(repeat, REPEAT_MS)) : run());
    const run = async () => {
      const startMs = performance.now();
      const onProgress = (progress: Progress) => setState(({ last }) => ({ last, isWaiting: true, progress }));
      const outcome = await ask<Answers[Q['kind']]>(body, leaving.signal, onProgress);
      if (leaving.signal.aborted) {
        return;
      }
      setState({
        isWaiting: false,
        ...('answer' in outcome ? { last: { question, answer: outcome.answer } } : outcome),
      });
      if (isRepeated && 'answer' in outcome) {
        timer = setTimeout(repeat, Math.min(MAX_REPEAT_MS, REPEAT_MS + 3 * (performance.now() - startMs)));
      }
    };
    setState(({ last }) => ({ last, isWaiting: true }));
    void run();
    return () => {
      leaving.abort();
      clearTimeout(timer);
    };
  }, [body, attempt, isRepeated]);
  return { ...state, askAgain: () => setAttempt(attempt + 1) };
}

async function ask<Answer>(
  body: string,
  signal: AbortSignal,
  onProgress: (progress: Progress) => void,
): Promise<{ readonly answer: Answer } | { readonly failure?: string; readonly needsToken?: boolean }> {
  const token = storedToken();
  if (token === '') {
    return { needsToken: true };
  }
  try {
    const headers = { authorization: `Bearer ${encodeURIComponent(token)}` };
    const response = await fetch('inspect', { method: 'POST', headers, body, signal });
    if (!response.ok) {
      return { failure: await response.text(), needsToken: response.status === 401 };
    }
    const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader();
    let rest = '';
    for (let part = await reader.read(); !part.done; part = await reader.read()) {
      const lines = (rest + part.value).split('\n');
      rest = lines.pop()!;
      for (const line of lines) {
        const reply: Reply<Answer> = JSON.parse(line);
        if (!('progress' in reply)) {
          return reply;
        }
        onProgress(reply.progress);
      }
    }
  } catch {
    // The connection was lost, or this page has ended it.
  }
  return { failure: 'The console is not responding.' };
}
