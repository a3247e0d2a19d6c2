import { itUpgrades } from './upgrade.ts';

itUpgrades({ commit: '96850643', template: 'clustered-service', active: 'the module' });
