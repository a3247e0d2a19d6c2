import * as Messages from '../../../src/kit/client/messages.ts';
import { decode, encode } from '../../../src/kit/encoding/mod.ts';
import { decodeMessage } from '../../../src/kit/host/machine/client-messages.ts';
import { sbeBuffer } from '../../../src/sbe/mod.ts';
import { ScriptedService } from '../../kit/host/core-script.ts';
import { ledger } from '../../kit/ledger.ts';
import type { Target } from '../target.ts';

const VALUES = [
  null,
  { account: 'ada', amount: 5n, since: new Date(0), rate: 0.5 },
  new Map<unknown, unknown>([
    ['a', new Set([1, -1, 2 ** 40])],
    [2, undefined],
  ]),
  [new Uint8Array(3), 'ä'.repeat(30), true, [[[]]], -(2n ** 70n)],
];

const encoding: Target = {
  name: 'kit-encoding',
  examples: () => VALUES.map((value) => encode(value)),
  read(input) {
    const again = encode(decode(input));
    if (Buffer.compare(again, input) !== 0) {
      throw new Error(
        `a value has two encodings: ${Buffer.from(input).toString('hex')} and ${Buffer.from(again).toString('hex')}`,
      );
    }
  },
};

const CALLS = [
  ['deposit', { account: 'ada', amount: 5n }],
  ['transfer', { from: 'ada', to: 'bob', amount: 1n }],
  ['balance', 'ada'],
].map((call) => encode(call));

const calls: Target = {
  name: 'kit-calls',
  examples: () => [
    Messages.openClient(7),
    Messages.calls({ clientId: 64, firstSequence: 1, acknowledged: 0, calls: CALLS }),
    Messages.follow({ topic: 'transfers', number: 3 }),
    Messages.unfollow('transfers'),
  ],
  read(input) {
    const message = decodeMessage(sbeBuffer(input), 0, input.length);
    if (message?.kind === 'calls') {
      const service = new ScriptedService(ledger);
      service.open();
      service.call(message.clientId, message.firstSequence, message.calls, message.acknowledged);
      service.restart();
    }
  },
};

export const KIT_TARGETS: readonly Target[] = [encoding, calls];
