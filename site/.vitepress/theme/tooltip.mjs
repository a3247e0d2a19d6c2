const MARGIN_PX = 8;

/** Shows the type and the comment of the name under the pointer, which ../types-on-hover.mjs has put into the page. */
export function installTooltip() {
  const tooltip = Object.assign(document.createElement('div'), { className: 'tooltip', role: 'tooltip', hidden: true });
  const type = document.createElement('pre');
  const comment = document.createElement('p');
  tooltip.append(type, comment);
  document.body.append(tooltip);

  const hide = () => {
    tooltip.hidden = true;
  };
  addEventListener('scroll', hide, { capture: true, passive: true });
  addEventListener('keydown', hide);
  addEventListener('mouseover', ({ target, buttons }) => {
    const name = target.closest?.('[data-type]');
    // With a button down, the reader is selecting text.
    if (!name || buttons !== 0) {
      return hide();
    }
    type.textContent = name.dataset.type;
    comment.textContent = name.dataset.comment ?? '';
    tooltip.hidden = false;
    place(tooltip, name.getBoundingClientRect());
  });
}

/** Puts the tooltip below a name, or above it where there is no room. */
function place(tooltip, { left, top, bottom }) {
  const { offsetWidth: width, offsetHeight: height } = tooltip;
  const x = Math.min(left, document.documentElement.clientWidth - width - MARGIN_PX);
  const y = bottom + height + 2 * MARGIN_PX < innerHeight ? bottom + MARGIN_PX : top - height - MARGIN_PX;
  tooltip.style.translate = `${Math.max(x, MARGIN_PX)}px ${Math.max(y, MARGIN_PX)}px`;
}
