// Time series. Chart.js is optional in the build; without it the page works without charts.

import { card, h } from './dom.js';

const colour = (name) => getComputedStyle(document.body).getPropertyValue(`--${name}`).trim();

function optionsFor({ format, least }) {
  const ticks = { color: colour('muted'), maxTicksLimit: 5, maxRotation: 0 };
  const label = (point) => `${point.dataset.label}: ${format(point.parsed.y)}`;
  return {
    animation: false,
    maintainAspectRatio: false,
    interaction: { mode: 'index', intersect: false },
    elements: { point: { radius: 0 }, line: { borderWidth: 2, borderJoinStyle: 'round' } },
    plugins: {
      legend: { align: 'end', labels: { color: colour('muted'), boxWidth: 16, boxHeight: 0 } },
      tooltip: { callbacks: { label } },
    },
    scales: {
      x: { ticks: { ...ticks, align: 'inner' }, grid: { display: false } },
      y: {
        min: 0,
        suggestedMax: least,
        ticks: { ...ticks, callback: (value) => format(value) },
        grid: { color: colour('line'), drawBorder: false },
      },
    },
  };
}

/** `series` are {label, key of a history point, tone, dashed}; `axis` is {format, least}. */
export function timeChart(title, series, axis) {
  const canvas = h('canvas', { role: 'img', 'aria-label': `${title} over time` });
  const waiting = h('p', { class: 'empty' },
    window.Chart ? 'Collecting samples…' : 'This build has no chart library.');
  const frame = h('div', { class: 'chart' }, waiting);
  let chart;
  const update = (history) => {
    if (!window.Chart || (!chart && history.length < 2)) return;
    waiting.replaceWith(canvas);
    chart ??= new window.Chart(canvas, { type: 'line', options: optionsFor(axis) });
    chart.options = optionsFor(axis); // the colour scheme may have changed
    chart.data.labels = history.map((point) => point.at.slice(11, 19));
    chart.data.datasets = series.map(({ label, key, tone, dashed }, index) => ({
      label,
      data: history.map((point) => point[key]),
      hidden: index < chart.data.datasets.length && !chart.isDatasetVisible(index),
      borderColor: colour(tone),
      borderDash: dashed ? [4, 3] : [],
      backgroundColor: `${colour(tone)}1a`,
      fill: !dashed,
    }));
    chart.update();
  };
  return { element: card(title, frame), update, destroy: () => chart?.destroy() };
}
