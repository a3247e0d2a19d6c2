import { itUpgrades } from './upgrade.ts';

itUpgrades({ commit: 'ab2abc82', template: 'clustered-service', active: 'the module' });
