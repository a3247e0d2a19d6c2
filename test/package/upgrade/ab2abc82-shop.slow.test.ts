import { itUpgrades } from './upgrade.ts';

itUpgrades({ commit: 'ab2abc82', template: 'shop', active: 'a deploy' });
