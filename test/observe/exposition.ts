import assert from 'node:assert/strict';

interface ParsedSample {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
}

export interface ParsedMetric {
  readonly type: string;
  readonly unit: string | undefined;
  readonly help: string;
  readonly samples: readonly ParsedSample[];
}

const METADATA = /^# (TYPE|UNIT|HELP) ([a-z_][a-z_\d]*) (.+)$/;
const SAMPLE = /^([a-z_][a-z_\d]*)(?:\{(.*)\})? (-?[\d.]+(?:e[+-]?\d+)?)$/;
const LABEL = /([a-z_]+)="((?:[^"\\\n]|\\[\\"n])*)"(?:,|$)/y;

/**
 * Reads metrics in the OpenMetrics format, or in the older one of Prometheus, and checks what both demand. Metrics are by the
 * name that follows TYPE.
 * @throws AssertionError at the first line that is wrong
 */
export function parseExposition(text: string, isOpenMetrics: boolean): Map<string, ParsedMetric> {
  assert(text.endsWith(isOpenMetrics ? '\n# EOF\n' : '\n'));
  const metrics = new Map<string, { type: string; unit?: string; help: string; samples: ParsedSample[] }>();
  const series = new Set<string>();
  let current = '';
  for (const line of text.replace(/\n(?:# EOF\n)?$/, '').split('\n')) {
    const metadata = METADATA.exec(line);
    if (metadata !== null) {
      const [, kind, name, value] = metadata as unknown as [string, string, string, string];
      if (kind === 'TYPE') {
        assert(!metrics.has(name), `${name} is there twice`);
        metrics.set(name, { type: value, help: '', samples: [] });
        current = name;
      }
      assert.equal(name, current, line);
      Object.assign(metrics.get(name)!, kind === 'TYPE' ? {} : { [kind.toLowerCase()]: value });
      continue;
    }
    const [, name = '', labels = '', value] = SAMPLE.exec(line) ?? assert.fail(`no sample: ${line}`);
    const metric = metrics.get(current)!;
    assert.equal(name, metric.type === 'counter' && isOpenMetrics ? `${current}_total` : current, line);
    assert(!series.has(`${name}{${labels}}`), `${line} is there twice`);
    series.add(`${name}{${labels}}`);
    metric.samples.push({ name, labels: parseLabels(labels), value: Number(value) });
  }
  for (const [name, { type, unit, help, samples }] of metrics) {
    assert(['gauge', 'counter'].includes(type) && help !== '' && samples.length > 0, name);
    assert(unit === undefined || name.endsWith(`_${unit}`), name);
  }
  return metrics as Map<string, ParsedMetric>;
}

function parseLabels(text: string): Record<string, string> {
  const labels: Record<string, string> = {};
  LABEL.lastIndex = 0;
  while (LABEL.lastIndex < text.length) {
    const at = LABEL.lastIndex;
    const [, name = '', value = ''] = LABEL.exec(text) ?? assert.fail(`no label at ${at} of ${text}`);
    labels[name] = value.replace(/\\(.)/g, (_, character) => (character === 'n' ? '\n' : character));
  }
  return labels;
}
