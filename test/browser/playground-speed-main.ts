/** `node build/test/browser/playground-speed-main.js [seconds]`: how smoothly and how fast the playground runs five members. */
import { hashOn, leaderOn, openPlayground, press } from './playground-page.ts';

const seconds = Number(process.argv[2] ?? 10);
const REPLAYED_MS = seconds * 3000;

const { page, visit, close } = await openPlayground();
try {
  const startMs = performance.now();
  await visit('#members=5');
  await page.getByText('{coins:').first().waitFor();
  console.log(`the members run ${Math.round(performance.now() - startMs)} ms after the page was asked for`);
  for (const speed of ['⅕ speed', 'real time']) {
    await press(page, speed);
    await leaderOn(page);
    const simulatedBefore = await simulatedSeconds();
    const frames = measureFrames();
    await press(page, 'Kill the leader');
    const gapsMs = await frames;
    const realSeconds = gapsMs.reduce((sum, gapMs) => sum + gapMs) / 1000;
    const simulated = (await simulatedSeconds()) - simulatedBefore;
    console.log(
      `${speed}, with a killed leader: ${(gapsMs.length / realSeconds).toFixed(1)} frames per second, the longest ` +
        `${Math.max(...gapsMs).toFixed(0)} ms; ${(simulated / realSeconds).toFixed(2)} simulated seconds per second`,
    );
    await press(page, 'Repair all');
  }
  const replayMs = performance.now();
  await visit(`#members=5&at=${REPLAYED_MS}`);
  await hashOn(page);
  const ratio = REPLAYED_MS / (performance.now() - replayMs);
  console.log(`the way to ${REPLAYED_MS / 1000} s of a story: ${ratio.toFixed(1)} simulated seconds per second`);
} finally {
  await close();
}

async function simulatedSeconds(): Promise<number> {
  return Number.parseFloat((await page.locator('time').textContent())!);
}

/** Returns the times between the frames. */
function measureFrames(): Promise<number[]> {
  return page.evaluate(`new Promise((resolve) => {
    const times = [];
    requestAnimationFrame(function frame(now) {
      times.push(now);
      if (now - times[0] < ${seconds * 1000}) requestAnimationFrame(frame);
      else resolve(times.slice(1).map((time, index) => time - times[index]));
    });
  })`);
}
