import { itUpgrades } from './upgrade.ts';

itUpgrades({ commit: '48f40d10', template: 'shop', active: 'the image' });
