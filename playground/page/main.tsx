/** The entry point of the page. Its thread only draws: the simulation and the edited code run in a worker. */
import { render } from 'preact';
import { parseAddress } from '../story.ts';
import { AddressBar, EXAMPLE } from './address-bar.ts';
import { App, Embedded } from './app.tsx';
import { Player } from './player.ts';

const player = new Player(parseAddress('', EXAMPLE).story);
const addressBar = new AddressBar(player);
const isEmbedded = new URLSearchParams(location.search).has('embed');
const Page = isEmbedded ? Embedded : App;
document.body.classList.toggle('embedded', isEmbedded);
render(<Page player={player} addressBar={addressBar} />, document.body);

// In a frame that is scrolled out of sight, time stands still.
let isVisible = true;
new IntersectionObserver((entries) => {
  isVisible = entries.at(-1)!.isIntersecting;
}).observe(document.body);

let lastMs = performance.now();
requestAnimationFrame(function frame(nowMs) {
  requestAnimationFrame(frame);
  if (isVisible) {
    player.advance(Math.max(0, nowMs - lastMs));
  }
  lastMs = nowMs;
});
