import { play } from '../../playground/simulation/play.ts';
import { parseAddress } from '../../playground/story.ts';
import { formatStoryLine, type TraceEvent } from '../../src/simulation/internal.ts';
import { exampleSource } from './playground-files.ts';

/**
 * Prints what happens in the story of an address, and the trace hash that the page shows at its end. Returns the exit code.
 * @throws Error for an address that tells no story, or whose code cannot or may not be loaded
 */
export async function printStory(
  text: string,
  mayRunCode: boolean,
  onTrace?: (event: TraceEvent) => void,
): Promise<number> {
  const address = parseAddress(text, exampleSource());
  if (address.story.source !== exampleSource() && !mayRunCode) {
    throw new Error(
      'this address brings code, which would run with all your rights on this machine; read it in the playground, and add ' +
        '--run-code if you trust it',
    );
  }
  const recording = await play(address, onTrace);
  const { endMs, notes, problem } = recording;
  const calls = recording.callsAt(endMs, Number.POSITIVE_INFINITY).map(({ text, timeMs, answer }) => ({
    timeMs: answer?.timeMs ?? timeMs,
    text: answer === undefined ? `The client calls ${text}, without an answer.` : `${text} -> ${answer.text}`,
  }));
  const problems = problem === undefined ? [] : [{ ...problem, text: `Line ${problem.line ?? '?'}: ${problem.text}` }];
  console.log(`--- playground seed ${address.story.seed}, ${address.story.members} members, until ${endMs} ms`);
  for (const { timeMs, text } of [...notes, ...calls, ...problems].sort((a, b) => a.timeMs - b.timeMs)) {
    console.log(formatStoryLine({ timeNs: timeMs * 1e6, text }));
  }
  console.log(`--- trace hash ${recording.hashAt(endMs)}`);
  return problems.length;
}
