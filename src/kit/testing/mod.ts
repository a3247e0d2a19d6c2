/**
 * # kit/testing
 *
 * Testing tools for services of `defineService`, for any test runner: unit tests of handlers, and simulations of
 * whole clusters under faults.
 *
 *     const bank = mockCluster(ledger);                       // no cluster: calls return at once
 *     bank.deposit({ account: 'ada', amount: 5n });
 *     bank.advance('1d');
 *
 *     await simulate(ledger, {                                // whole clusters, whose leaders fail
 *       workload: (client, draw) => client.deposit({ account: draw.pick(['ada', 'bob']), amount: 1n }),
 *       invariant: ({ accounts }) => [...accounts.values()].every((balance) => balance >= 0n),
 *     });
 *
 * | file | what it has |
 * |---|---|
 * | `mock-cluster.ts` | the service without a cluster |
 * | `simulate.ts` | the options, which go to the runner of `simulation` |
 * | `simulated-run.ts` | the run of one seed: the cluster, its clients and its faults |
 * | `reference.ts` | the reference model: the correct state and results at each log position |
 * | `checked-service.ts` | compares a member with the reference |
 * | `history.ts` | records what clients called and received, and checks that it is linearizable |
 *
 * @module aeron-ts/kit/testing
 */
export { type MockCluster, type MockMembers, type MockTimer, mockCluster } from './mock-cluster.ts';
export type { MockEffect, MockEffects } from './mock-effects.ts';
export { type SimulateOptions, simulate } from './simulate.ts';

export type { Fault } from './simulated-run.ts';
