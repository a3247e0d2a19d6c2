import assert from 'node:assert/strict';
import { identityOf } from '../../../src/agrona/internal.ts';
import { Keyring, parseCredentials } from '../../../src/protocol/internal.ts';
import { HANDSHAKE_LENGTH, MAC_OFFSET } from '../../../src/protocol/security/packets.ts';
import { cryptography, issue, MEMBER } from '../../security/keys.ts';
import { sealedPair } from '../../security/sealed-pair.ts';
import { bytesOf, type Target, textOf } from '../target.ts';

function conversation() {
  const pair = sealedPair(issue('client:ada'), MEMBER, 'any');
  pair.b.send('question');
  pair.a.send('answer');
  return pair;
}

export const SECURITY_TARGETS: readonly Target[] = [
  {
    name: 'credentials',
    examples: () => [JSON.stringify(MEMBER), JSON.stringify(issue('client:ada')), 'aeron:client:web\nada'].map(bytesOf),
    words: ['null', '[]', '{}', '"keys":', '"secrets":', '00'.repeat(32)],
    read: (input) => {
      identityOf(input);
      new Keyring(parseCredentials(textOf(input), 'member.key'), cryptography);
    },
  },
  {
    name: 'sealed-datagrams',
    examples: () => {
      const { a, b } = conversation();
      return [...a.packets, ...b.packets];
    },
    read: (input) => {
      const { a, b } = conversation();
      const packet = Uint8Array.from(input.subarray(0, 1400));
      if (packet.length === HANDSHAKE_LENGTH) {
        // Any holder of a credential can compute the MAC, and reach the code behind it.
        const mac = cryptography.hmac(a.context.keyring.keys[0]!.macKey, packet.subarray(0, MAC_OFFSET));
        packet.set(mac.subarray(0, 16), MAC_OFFSET);
      }
      a.sendRaw(packet);
      b.sendRaw(packet);
      a.send('more');
      assert.deepEqual(
        [...a.received, ...b.received],
        ['member:member question', 'client:ada answer', 'client:ada more'],
      );
    },
  },
];
