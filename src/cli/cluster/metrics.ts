import { startMonitorServer } from '../../launch/internal.ts';
import { Observer, type Problem, renderMetrics } from '../../observe/mod.ts';
import { nativePlatform } from '../../platform/native/internal.ts';
import type { CommandLine } from '../arguments.ts';

const DEFAULT_ADDRESS = { host: 'localhost', port: 7421 };

/** `aeron metrics [--listen address:port] [dir ...]`: serves metrics for Prometheus until a signal ends it. */
export async function metrics(line: CommandLine<{ listen: typeof DEFAULT_ADDRESS }>): Promise<number> {
  const { flags, words: directories, trapSignals } = line;
  const barrier = await trapSignals();
  const routes = { '/metrics': metricsRoute(new Observer(nativePlatform(), { directories })) };
  const advice = 'choose another address and port with --listen address:port';
  const server = await startMonitorServer(flags.listen ?? DEFAULT_ADDRESS, routes, advice);
  console.log(`Metrics are at ${server.url}/metrics`);
  await barrier.await();
  server.close();
  return 0;
}

function metricsRoute(observer: Observer) {
  let reported: readonly string[] = [];
  const report = (problems: readonly Problem[]) => {
    const texts = problems.map(({ directory, reason }) => `${directory}: ${reason}`);
    for (const text of texts.filter((each) => !reported.includes(each))) {
      console.error(text);
    }
    reported = texts;
  };
  return (accept: string | undefined) => {
    const observation = observer.observe();
    report(observation.problems);
    return renderMetrics(observation, accept);
  };
}
