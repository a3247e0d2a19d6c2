import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  type Address,
  CLIENT,
  formatAddress,
  MAX_ACTIONS,
  MAX_SOURCE_LENGTH,
  parseAddress,
} from '../../playground/story.ts';

const EXAMPLE = 'the example';

describe('The address of the playground', () => {
  it('tells the seed, the members, the actions and the moment in a way that people can read', () => {
    const text = 'seed=7&members=5&do=kill.4@2000,cut.1-client@2500,slow.0-3@2500&at=4000';
    const address = parseAddress(`https://example.org/playground/#${text}`, EXAMPLE);
    assert.deepEqual(address, {
      story: {
        seed: 7,
        members: 5,
        actions: [
          { verb: 'kill', member: 4, atMs: 2000 },
          { verb: 'cut', link: [1, CLIENT], atMs: 2500 },
          { verb: 'slow', link: [0, 3], atMs: 2500 },
        ],
        source: EXAMPLE,
      },
      atMs: 4000,
    });
    assert.equal(formatAddress(address, EXAMPLE), text);
  });

  it('keeps edited code, whatever its characters', () => {
    const source = "const price = '5 € & 🪙 + ???>>>';\n";
    const address: Address = { story: { seed: 1, members: 3, actions: [], source }, atMs: undefined };
    assert.deepEqual(parseAddress(formatAddress(address, EXAMPLE), EXAMPLE), address);
  });

  it('puts actions in order, and on ticks', () => {
    const { actions } = parseAddress('do=restart.0@2004,kill.0@1001', EXAMPLE).story;
    assert.deepEqual(
      actions.map(({ verb, atMs }) => `${verb} ${atMs}`),
      ['kill 1000', 'restart 2000'],
    );
  });

  it('names what is wrong with it', () => {
    for (const [text, message] of [
      ['members=4', /members must be 3 or 5, not '4'/],
      ['seed=-1', /seed must be a whole number from 0 to 999999999, not '-1'/],
      ['at=300001', /at must be a whole number from 0 to 300000/],
      ['do=kill.3@5', /'kill.3@5' is not an action for members 0 to 2; actions look like kill.0@2000/],
      ['do=cut.1-1@5', /'cut.1-1@5' is not an action/],
      ['do=shoot.1@5', /'shoot.1@5' is not an action/],
      [`do=${Array(MAX_ACTIONS + 1).fill('kill.0@5')}`, /501 actions, and a story may have 500/],
      ['code=a', /code is damaged/],
      [`code=${btoa('x'.repeat(MAX_SOURCE_LENGTH + 1))}`, /20001 characters, and may have 20000/],
    ] as const) {
      assert.throws(() => parseAddress(text, EXAMPLE), message);
    }
  });
});
