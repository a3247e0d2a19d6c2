/** Code for the playground: a service that counts. The result of its command is in line 6, and the call in line 9. */
export function counterSource(result = '++state.count'): string {
  return `import { defineService } from 'aeron-ts/kit';
defineService({
  name: 'counter',
  state: () => ({ count: 0 }),
  commands: {
    count: (state: { count: number }) => ${result},
  },
});
export const workload = (client: any) => client.count();
`;
}
