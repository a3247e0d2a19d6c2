import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { describe, it } from 'node:test';
import {
  AeronError,
  defineOptions,
  Option,
  parseProperties,
  parsePropertiesFile,
  resolveOptions,
} from '../../src/agrona/internal.ts';

const TEXT = 'aeron.dir=/data/münchen\naeron.mtu.length=8k\n';
const CLEAN = [
  ['aeron.dir', '/data/münchen'],
  ['aeron.mtu.length', '8k'],
];

/** Returns the message with which an action is refused. */
function refusal(action: () => unknown): string {
  try {
    action();
  } catch (error) {
    assert(AeronError.is(error) && error.code === 'CONFIGURATION');
    return error.message;
  }
  return assert.fail('nothing was refused');
}

describe('a properties file', () => {
  const forms: Readonly<Record<string, Uint8Array>> = {
    'in UTF-8': Buffer.from(TEXT),
    'in UTF-8 with a byte order mark': Buffer.from(`\ufeff${TEXT}`),
    'with Windows line ends': Buffer.from(TEXT.replaceAll('\n', '\r\n')),
    'with blanks at the ends of lines': Buffer.from(TEXT.replaceAll('\n', ' \t\n')),
    'with quotes around values': Buffer.from(TEXT.replace('/data/münchen', '"/data/münchen"').replace('8k', "'8k'")),
    'with a no-break space before a name': Buffer.from(`\u00a0${TEXT}`),
  };
  for (const [form, content] of Object.entries(forms)) {
    it(`has the same properties when it is ${form}`, () => {
      assert.deepEqual([...parsePropertiesFile(content)], CLEAN);
    });
  }

  for (const [form, content, encoding] of [
    ['UTF-16 with a byte order mark', Buffer.from(`\ufeff${TEXT}`, 'utf16le'), 'UTF-16'],
    ['ISO 8859-1', Buffer.from(TEXT, 'latin1'), 'windows-1252'],
  ] as const) {
    it(`in ${form} is refused, and is read after the advised conversion`, {
      skip: process.platform === 'win32',
    }, () => {
      const message = refusal(() => parsePropertiesFile(content));
      assert.match(message, new RegExp(`is not UTF-8 text.* iconv .*-f ${encoding}`));
      const converted = execFileSync('iconv', ['-f', encoding, '-t', 'UTF-8'], { input: content });
      assert.deepEqual([...parsePropertiesFile(converted)], CLEAN);
    });
  }

  it('in UTF-16 without a byte order mark is refused, although its bytes are valid UTF-8', () => {
    assert.match(
      refusal(() => parsePropertiesFile(Buffer.from('aeron.dir=/data', 'utf16le'))),
      /is not UTF-8 text/,
    );
  });

  it('in another format is refused with an error that shows the line', () => {
    for (const [text, line] of [
      ['aeron.mtu.length=8k\nexport aeron.dir=/data', "line 2, 'export aeron.dir=/data'"],
      ['# Java\n-Daeron.dir=/data', "line 2, '-Daeron.dir=/data'"],
      ['set "AERON_DIR=/data"', 'line 1, \'set "AERON_DIR=/data"\''],
      ['{\n  "aeron.dir": "/data"\n}', "line 1, '{'"],
      ['{"aeron": {"dir": "/data"}}', 'line 1, \'{"aeron": {"dir": "/data"}}\''],
      ['aeron:\n  dir: /data', "line 1, 'aeron:'"],
      ['[aeron]\ndir = "/data"', "line 1, '[aeron]'"],
      ['<properties>\n<entry key="aeron.dir">/data</entry>\n</properties>', 'line 2, \'<entry key="aeron.dir">'],
    ] as const) {
      const message = refusal(() => parsePropertiesFile(Buffer.from(text)));
      assert(message.startsWith(line), message);
      assert.match(message, /write each as name=value, such as aeron\.dir=/);
    }
  });

  it('may have section headers and properties of other programs', () => {
    const text = '[aeron]\naeron.dir=/data\njava.options=-Daeron.dir=/other\napp.title=aeron: a test';
    assert.equal(parsePropertiesFile(Buffer.from(text)).get('aeron.dir'), '/data');
  });

  it('may have properties called env, set or export whose values begin with aeron', () => {
    const text = 'aeron.dir=/data\nenv=aeron-prod\nset = aeron\nexport: "aeron-1"';
    assert.deepEqual([...parsePropertiesFile(Buffer.from(text)).values()], ['/data', 'aeron-prod', 'aeron', 'aeron-1']);
  });

  it('is read correctly when it begins with a byte order mark', () => {
    assert.deepEqual([...parseProperties(`\ufeff${TEXT}`)], CLEAN);
  });
});

describe('a directory path in an option', () => {
  const table = defineOptions({ dir: Option.path({ property: 'aeron.dir', description: '' }) });

  it('is refused in a variable or file when it contains what only a shell replaces, or a comment', () => {
    for (const [path, why] of [
      ['~/aeron', /dir = '~\/aeron'.* only a shell replaces '~': .*'\.\/~\/aeron'/],
      ['~', /only a shell replaces '~'/],
      ['$HOME/aeron', /only a shell replaces '\$HOME'/],
      [`/data/\${HOSTNAME}/aeron`, /only a shell replaces '\$\{HOSTNAME\}'/],
      ['/data  # the disk', /a comment needs a line of its own/],
    ] as const) {
      const environment = { get: () => path };
      assert.match(
        refusal(() => resolveOptions(table, {}, { environment })),
        why,
      );
    }
  });

  it('is refused in code only when it begins with ~, for which there is another notation', () => {
    assert.match(
      refusal(() => resolveOptions(table, { dir: '~/aeron' })),
      /only a shell replaces '~': .*'\.\/~\/aeron'/,
    );
    for (const path of ['/Volumes/Disk #1/archive', '/data/$X/archive', './~/aeron']) {
      assert.equal(resolveOptions(table, { dir: path }).dir, path);
    }
  });

  it('may contain $, ~ and # as part of a name', () => {
    for (const path of ['./~/aeron', '/data/a~b', '/data/~old', '/data/cost$', '/data/$1', '/data/member#1']) {
      assert.equal(resolveOptions(table, {}, { environment: { get: () => path } }).dir, path);
    }
  });
});
