import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Image } from '../../../../src/client/mod.ts';
import { parseClusterMembers } from '../../../../src/cluster/consensus/core/cluster-members.ts';
import { MemberAddresses } from '../../../../src/cluster/consensus/peers/member-addresses.ts';
import { parseIp, SocketAddress } from '../../../../src/platform/mod.ts';

const LOOK_UP_INTERVAL_NS = 5_000_000_000;

/** The addresses as member 0 knows them, in a cluster whose names the test resolves. */
class AddressesUnderTest {
  readonly names = new Map<string, string[]>();
  readonly reports: string[] = [];
  readonly addresses: MemberAddresses;
  #nowNs = 0;

  constructor(...hosts: readonly string[]) {
    const members = parseClusterMembers(
      hosts.map((host, id) => `${id},${[1, 2, 3, 0, 5].map((port) => `${host}:${port}`).join(',')}`).join('|'),
    );
    const lookUp = (name: string) => ({
      addresses: () => {
        const known = parseIp(name) === undefined ? (this.names.get(name) ?? []) : [name];
        return known.map((host) => SocketAddress.of(host, 0));
      },
    });
    const report = (error: unknown) => void this.reports.push((error as Error).message);
    this.addresses = new MemberAddresses(members, 0, { lookUp }, report);
  }

  pass(): void {
    this.#nowNs += LOOK_UP_INTERVAL_NS;
    this.addresses.poll(this.#nowNs);
  }

  isHeard(memberId: number | undefined, source: Image): boolean {
    return this.addresses.isHeard(memberId, source);
  }
}

function imageFrom(sourceIdentity: string): Image {
  return { sourceIdentity } as Image;
}

describe('the consensus module accepts messages with the id of a member', () => {
  it('from an address of its endpoints, and then from no other', () => {
    const test = new AddressesUnderTest('10.0.0.1', '10.0.0.2', '[2001:db8::3]');
    test.pass();
    assert.equal(test.isHeard(1, imageFrom('10.0.0.2:4000')), true);
    assert.equal(test.isHeard(2, imageFrom('2001:db8:0:0:0:0:0:3:4000')), true);
    const stranger = imageFrom('10.0.0.9:4000');
    assert.equal(test.isHeard(1, stranger), false);
    assert.equal(test.isHeard(2, stranger), false);
    assert.equal(test.isHeard(undefined, stranger), false);
    assert.deepEqual(test.reports, [
      'WARN - 10.0.0.9:4000 has sent a message as member 1, which was ignored: the addresses of members are ' +
        '10.0.0.1, 10.0.0.2, 2001:db8::3',
    ]);
  });

  it('only if the id is in the list of members', () => {
    const test = new AddressesUnderTest('10.0.0.1', '10.0.0.2');
    test.pass();
    assert.equal(test.isHeard(2, imageFrom('10.0.0.3:4000')), false);
    assert.match(
      test.reports[0]!,
      /as member 2, which was ignored: the others that this member knows are 1\. Give all members the same/,
    );
  });

  it('from any address until one has come from its endpoints, as with a proxy or several networks', () => {
    const test = new AddressesUnderTest('node-0', 'node-1', 'node-2');
    test.names.set('node-1', ['10.96.0.1']);
    test.pass();
    const proxied = imageFrom('10.0.0.2:4000');
    assert.equal(test.isHeard(undefined, proxied), false, 'nobody has said who that is');
    assert.equal(test.isHeard(1, proxied), true);
    assert.equal(test.isHeard(undefined, proxied), true);
  });

  it('from its new address when its host name has moved, and while the name cannot be resolved', () => {
    const test = new AddressesUnderTest('node-0', 'node-1', 'node-2');
    test.names.set('node-1', ['10.0.0.2']);
    test.pass();
    assert.equal(test.isHeard(1, imageFrom('10.0.0.2:4000')), true);
    const moved = imageFrom('10.0.0.7:4000');
    assert.equal(test.isHeard(1, moved), false);
    test.names.set('node-1', ['10.0.0.7']);
    test.pass();
    assert.equal(test.isHeard(1, moved), true);
    test.names.delete('node-1');
    test.isHeard(1, imageFrom('10.0.0.9:4000'));
    test.pass();
    assert.equal(test.isHeard(1, moved), true);
  });

  it('from an unknown address when its endpoints have been silent for a while, as with several networks', () => {
    const test = new AddressesUnderTest('10.0.0.1', '10.0.0.2', '10.0.0.3');
    const [own, other] = [imageFrom('10.0.0.2:4000'), imageFrom('10.9.0.2:4000')];
    test.pass();
    for (let i = 0; i < 4; i++) {
      assert.equal(test.isHeard(1, own), true);
      assert.equal(test.isHeard(1, other), false);
      test.pass();
    }
    test.pass();
    assert.equal(test.isHeard(1, other), false);
    test.pass();
    assert.equal(test.isHeard(1, other), true);
    assert.equal(test.isHeard(1, own), true);
    assert.equal(test.isHeard(1, other), false, 'it is at its own address again');
  });

  it('from any loopback address when all members are on one machine', () => {
    const test = new AddressesUnderTest('localhost', '127.0.1.1', 'localhost');
    test.names.set('localhost', ['::1', '127.0.0.1']);
    test.pass();
    assert.equal(test.isHeard(1, imageFrom('127.0.0.1:4000')), true);
    assert.equal(test.isHeard(2, imageFrom('0:0:0:0:0:0:0:1:4000')), true);
    assert.equal(test.isHeard(2, imageFrom('10.0.0.9:4000')), false);
  });

  it('only if the id is not its own', () => {
    const test = new AddressesUnderTest('10.0.0.1', '10.0.0.2');
    test.pass();
    assert.equal(test.isHeard(0, imageFrom('10.0.0.2:4000')), false);
    assert.equal(test.isHeard(7, imageFrom('10.0.0.2:4000')), false);
  });
});

describe('the hosts of the members', () => {
  const at = (...hosts: string[]) =>
    parseClusterMembers(hosts.map((host, id) => `${id}${`,${host}:1`.repeat(5)}`).join('|'));
  const STRANGER = imageFrom('10.0.0.9:1');

  function resolved() {
    const asked: string[] = [];
    const lookUp = (name: string) => {
      asked.push(name);
      return { addresses: () => [SocketAddress.of(name, 0)] };
    };
    const addresses = new MemberAddresses(at('10.0.0.1', '10.0.0.2'), 0, { lookUp }, () => {});
    const lookUpsAt = (nowNs: number) => {
      addresses.poll(nowNs);
      return asked.splice(0).length;
    };
    assert.equal(lookUpsAt(0), 2);
    addresses.isHeard(1, imageFrom('10.0.0.2:1'));
    return { addresses, lookUpsAt };
  }

  it('are resolved again only after a message from an unknown address, at most once in five seconds', () => {
    const { addresses, lookUpsAt } = resolved();
    addresses.isHeard(1, STRANGER);
    assert.deepEqual([5e9 - 1, 5e9, 60e9].map(lookUpsAt), [0, 2, 0]);
  });

  it('are resolved at once when there is a new one, and no member is bound to its old address then', () => {
    const { addresses, lookUpsAt } = resolved();
    addresses.setMembers(at('10.0.0.1', '10.0.0.3'));
    assert.deepEqual([lookUpsAt(1), addresses.isHeard(1, STRANGER)], [2, true]);
  });

  it('keep their addresses when the same members are set again', () => {
    const { addresses, lookUpsAt } = resolved();
    addresses.setMembers(at('10.0.0.1', '10.0.0.2'));
    assert.deepEqual([lookUpsAt(1), addresses.isHeard(1, STRANGER)], [0, false]);
  });

  it('include this machine, and no longer that of a member that has left', () => {
    const { addresses } = resolved();
    const known = () =>
      ['127.0.0.1', '10.0.0.1', '10.0.0.2', '10.0.0.9'].filter((host) =>
        addresses.isOfMemberHost(imageFrom(`${host}:1`)),
      );
    assert.deepEqual(known(), ['127.0.0.1', '10.0.0.1', '10.0.0.2']);
    addresses.setMembers(at('10.0.0.1'));
    assert.deepEqual(known(), ['127.0.0.1', '10.0.0.1']);
  });
});
