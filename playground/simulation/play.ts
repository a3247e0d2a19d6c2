import type { TraceEvent } from '../../src/simulation/internal.ts';
import { Recording } from '../recording.ts';
import { type Address, LAST_MS } from '../story.ts';
import { StoryRun } from './story-run.ts';
import { stripTypes } from './strip-types.ts';

/** How long a story without `at` continues after its last action. */
const AFTERWARDS_MS = 5000;

/**
 * Plays the story of an address without a page, up to the moment at which the page would stand still.
 * @throws the errors of a source that cannot be loaded
 */
export async function play({ story, atMs }: Address, onTrace?: (event: TraceEvent) => void): Promise<Recording> {
  const endMs = atMs ?? Math.min(LAST_MS, (story.actions.at(-1)?.atMs ?? 0) + AFTERWARDS_MS);
  const run = new StoryRun(story, stripTypes(story.source), onTrace);
  while (run.timeMs < endMs) {
    await run.tick(story.actions);
  }
  const recording = new Recording();
  recording.add(run.takeReport());
  return recording;
}
