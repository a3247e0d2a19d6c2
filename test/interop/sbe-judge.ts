import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { SBE_MAIN, sbeClassPath } from '../../scripts/java.ts';
import {
  generateTypeScript,
  type MessageProblem,
  parseSchema,
  SbeError,
  type Schema,
  sbeBuffer,
} from '../../src/sbe/mod.ts';
import { nameSchema } from '../../src/sbe/names.ts';
import { FlyweightsBySchema, type Module, typedValues, type Values } from '../sbe/by-schema.ts';
import { GeneratedProject } from '../sbe/generated-project.ts';

/** The value of bytes that neither side writes, as in SbeJudge.java. */
const UNTOUCHED = 0xa5;

/** The result for one schema. */
export interface Verdict {
  readonly path: string;
  /** Number of message types, if our parser accepts the schema. */
  readonly messageCount: number;
  /** Number of messages whose bytes and values were compared. */
  readonly compared: number;
  /** Why our parser rejects the schema. */
  readonly refusal: string | undefined;
  /** Why upstream's parser rejects the schema. */
  readonly javaRefusal: string | undefined;
  /** Why there are no messages from upstream's codecs although its parser accepts the schema. */
  readonly javaUnusable: string | undefined;
  /** The first difference. */
  readonly fault: string | undefined;
}

interface Sample {
  readonly refused?: string;
  readonly unusable?: string;
  readonly message: string;
  readonly version: string;
  readonly bytes: string;
  readonly values: Values;
}

/**
 * Generates codecs from schemas with upstream's SBE tool and with ours. Upstream's codecs write random messages. Ours
 * must read the same values as upstream's, and write the same bytes from them.
 */
export async function judgeSchemas(paths: readonly string[], seed: number, messageCount: number): Promise<Verdict[]> {
  const project = new GeneratedProject();
  const samplesFolder = mkdtempSync(join(tmpdir(), 'aeron-sbe-'));
  try {
    const schemas = paths.map((path, index) => generate(path, String(index), project));
    const complaints = project.compile();
    runJava(samplesFolder, paths, seed, messageCount);
    const verdicts: Verdict[] = [];
    for (const [index, path] of paths.entries()) {
      const schema = schemas[index]!;
      const samples = readSamples(join(samplesFolder, `${index}.jsonl`));
      const refused = schema instanceof SbeError;
      const verdict = {
        path,
        messageCount: refused ? 0 : schema.messages.length,
        compared: 0,
        refusal: refused ? schema.message : undefined,
        javaRefusal: samples[0]?.refused,
        javaUnusable: samples.at(-1)?.unusable,
        fault: complaints.get(String(index)),
      };
      if (!refused && verdict.fault === undefined) {
        const messages = samples.filter(({ message }) => message !== undefined);
        const plain = await project.load(String(index), nameSchema(schema).messagesFile);
        const fault = compare(schema, { ...plain, ...(await project.load(String(index))) }, messages);
        verdicts.push({ ...verdict, compared: messages.length, fault });
      } else {
        verdicts.push(verdict);
      }
    }
    return verdicts;
  } finally {
    project.remove();
    rmSync(samplesFolder, { recursive: true });
  }
}

/** Generates the flyweights of a schema. Returns the error when the schema is rejected. */
function generate(path: string, name: string, project: GeneratedProject): Schema | SbeError {
  try {
    const include = (href: string) => readFileSync(resolve(dirname(path), href), 'utf8');
    const schema = parseSchema(readFileSync(path, 'utf8'), include);
    project.add(name, generateTypeScript(schema));
    return schema;
  } catch (error) {
    if (error instanceof SbeError) {
      return error;
    }
    throw error;
  }
}

function runJava(folder: string, paths: readonly string[], seed: number, messageCount: number): void {
  const options = ['--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED', '-cp', sbeClassPath(), SBE_MAIN];
  const absolute = paths.map((path) => resolve(path));
  const result = spawnSync('java', [...options, String(seed), String(messageCount), folder, ...absolute], {
    encoding: 'utf8',
  });
  assert.equal(result.status, 0, result.stderr);
}

function readSamples(path: string): Sample[] {
  const lines = readFileSync(path, 'utf8').split('\n');
  return lines.filter((line) => line !== '').map((line) => JSON.parse(line) as Sample);
}

/** Returns the first difference between our codecs and upstream's. */
function compare(schema: Schema, module: Module, samples: readonly Sample[]): string | undefined {
  const flyweights = new FlyweightsBySchema(schema, module);
  for (const { message: name, version: versionText, bytes: hex, values } of samples) {
    const message = schema.messages.find((one) => one.name === name)!;
    const version = Number(versionText);
    const bytes = new Uint8Array(Buffer.from(hex, 'hex'));
    try {
      const expected = typedValues(message, values, version);
      // Upstream's codecs always write whole composites, even in an older message.
      const written = typedValues(message, values, schema.version);
      const header = flyweights.header('Decoder');
      const decoder = flyweights.decoder(message);
      const buffer = { u8: bytes, view: new DataView(bytes.buffer, bytes.byteOffset, bytes.length) };
      assert.ok(decoder.wrapAndApplyHeader(buffer, 0, header), 'the header is of another message');
      decoder.wrap(buffer, schema.header.length, message.blockLength, version);
      assert.deepEqual(flyweights.read(message, decoder, version, true), expected);
      assert.equal(schema.header.length + decoder.encodedLength(), bytes.length, 'length');
      const ours = flyweights.encode(message, written, version, bytes.length, UNTOUCHED);
      assert.equal(Buffer.from(ours).toString('hex'), hex);
      if (version === schema.version) {
        const key = nameSchema(schema).classOf(message);
        module['dispatch'](bytes, {
          [key](plain: unknown) {
            assert.ok(decoder.wrapAndApplyHeader(sbeBuffer(module['encode'](key, plain)), 0, header));
            assert.deepEqual(flyweights.read(message, decoder, version, true), expected);
          },
          // Random values ignore the limits of the schema.
          otherwise: ({ reason, text }: MessageProblem) => {
            assert.equal(reason, 'invalid-value', text);
          },
        });
      }
    } catch (error) {
      return `${name}, version ${version}: ${(error as Error).message}`;
    }
  }
  return undefined;
}
