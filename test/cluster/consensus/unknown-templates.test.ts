import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer, messageOf } from '../../../src/agrona/internal.ts';
import { TextService } from '../text-service.ts';
import { NodeWorld } from './node-world.ts';

const SECOND_NS = 1_000_000_000;
const CONTROL = 'aeron:ipc?term-length=128k';

/** The streams of a member, with the template ids that members and tools of Aeron 1.44.1 and 1.47.4 send on them. */
const STREAMS = [
  ['ingress', 'ingressChannel', 'aeron:udp?endpoint=10.0.0.1:9002', 101, [1, 3, 4, 5, 8, 26]],
  [
    'consensus',
    'consensusChannel',
    'aeron:udp?endpoint=10.0.0.1:9003',
    108,
    [8, 50, 51, 52, 53, 54, 55, 56, 57, 75, 76, 77, 79, 81],
  ],
  ['consensus module', 'controlChannel', CONTROL, 105, [1, 30, 31, 32, 33, 34]],
  ['service', 'controlChannel', CONTROL, 104, [40, 41, 42, 43, 108]],
] as const;

describe("A member knows all messages that Java's does, and warns once of another", () => {
  for (const [name, option, channel, streamId, known] of STREAMS) {
    it(`on the ${name} stream`, () => {
      const node = new NodeWorld();
      node.startDriver();
      node.startArchive();
      node.startModule();
      node.startService(new TextService(), 0, { errorHandler: (error) => node.errors.push(messageOf(error)) });
      node.client();
      const { aeron } = node.aeron('sender');
      const registrationId = aeron.asyncAddExclusivePublication(channel, streamId);
      let publication: ReturnType<typeof aeron.getExclusivePublication>;
      node.until(() => (publication ??= aeron.getExclusivePublication(registrationId)) !== undefined);
      // A header alone is enough to choose the decoder, which then refuses the message.
      for (const templateId of [...known, 900, 900, 901]) {
        const header = AtomicBuffer.allocate(8);
        [0, templateId, 111, 12].forEach((value, i) => void header.putInt16(2 * i, value));
        node.until(() => publication!.offer(header) > 0);
      }
      node.pass(SECOND_NS / 10);
      const warnings = node.errors.flatMap((error) => /unknown templateId=(\d+ on the \w+)/.exec(error)?.[1] ?? []);
      assert.deepEqual(warnings, [`900 on the ${option}`, `901 on the ${option}`]);
      node.client();
    });
  }
});
