// Time series. Chart.js is optional in the build; without it the page works without charts.

import { card, h, utc } from './dom.js';

const colour = (name) => getComputedStyle(document.body).getPropertyValue(`--${name}`).trim();

const TICK_SECONDS = [1, 5, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 3 * 3600, 12 * 3600, 48 * 3600];
const clock = (ms, length = 8) => new Date(ms).toISOString().slice(11, 11 + length);

/** Samples are not evenly spaced, so the axis is linear in time. Its ticks are round times. */
function timeAxis(times, ticks, bars) {
  const margin = bars ? (times[1] - times[0]) / 2 : 0;
  const [min, max] = [times[0] - margin, times.at(-1) + margin];
  const seconds = TICK_SECONDS.find((each) => max - min <= 4000 * each) ?? TICK_SECONDS.at(-1);
  const step = seconds * 1000;
  const callback = (ms) => (seconds < 12 * 3600
    ? clock(ms, seconds < 60 ? 8 : 5) : new Date(ms).toISOString().slice(5, 16).replace('T', ' '));
  const afterBuildTicks = (axis) => {
    axis.ticks = [];
    for (let value = Math.ceil(min / step) * step; value <= max; value += step) axis.ticks.push({ value });
  };
  const grid = { display: false, offset: false };
  return { type: 'linear', min, max, offset: false, afterBuildTicks, ticks: { ...ticks, callback }, grid };
}

function optionsFor({ format, least, bars }, times) {
  const ticks = { color: colour('muted'), maxTicksLimit: 5, maxRotation: 0 };
  const label = (point) => `${point.dataset.label}: ${format(point.parsed.y)}`;
  return {
    animation: false,
    maintainAspectRatio: false,
    interaction: { mode: 'index', intersect: false },
    elements: { point: { radius: 0 }, line: { borderWidth: 2, borderJoinStyle: 'round' } },
    plugins: {
      legend: { align: 'end', labels: { color: colour('muted'), boxWidth: 16, boxHeight: bars ? 8 : 0 } },
      tooltip: { callbacks: { label, title: ([point]) => utc(new Date(point.parsed.x).toISOString()) } },
    },
    scales: {
      x: timeAxis(times, ticks, bars),
      y: {
        min: 0,
        suggestedMax: least,
        stacked: true,
        ticks: { ...ticks, precision: bars ? 0 : undefined, callback: (value) => format(value) },
        grid: { color: colour('line'), drawBorder: false },
      },
    },
  };
}

const styleOf = ({ label, tone, dashed, bar }) => (bar
  ? { type: 'bar', stack: 'bars', order: 1, backgroundColor: colour(tone), borderColor: colour(tone) }
  : { stack: label, borderColor: colour(tone), borderDash: dashed ? [4, 3] : [], backgroundColor: `${colour(tone)}1a`,
    fill: !dashed });

/**
 * `series` are {label, key of a history point, tone, dashed or bar}; bars are stacked. `axis` is
 * {format, least, bars}. `control` is shown beside the title.
 */
export function timeChart(title, series, axis, control) {
  const canvas = h('canvas', { role: 'img', 'aria-label': `${title} over time` });
  const waiting = h('p', { class: 'empty' },
    window.Chart ? 'Collecting samples…' : 'This build has no chart library.');
  const frame = h('div', { class: 'chart' }, waiting);
  let chart;
  const update = (history) => {
    if (!window.Chart || history.length < 2) return;
    waiting.replaceWith(canvas);
    const times = history.map((point) => Date.parse(point.at));
    chart ??= new window.Chart(canvas, { type: 'line', options: optionsFor(axis, times) });
    chart.options = optionsFor(axis, times); // the colour scheme may have changed
    chart.data.datasets = series.map((each, index) => ({
      label: each.label,
      data: history.map((point, position) => ({ x: times[position], y: point[each.key] ?? null })),
      hidden: index < chart.data.datasets.length && !chart.isDatasetVisible(index),
      ...styleOf(each),
    }));
    chart.update();
  };
  const fail = (text) => {
    waiting.textContent = text;
    canvas.replaceWith(waiting);
  };
  return { element: card(title, control && h('div', { class: 'corner' }, control), frame), update, fail, destroy: () => chart?.destroy() };
}
