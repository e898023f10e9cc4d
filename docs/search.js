/* global addEventListener, lunr */
// scripts/build-docs puts this before the theme's search worker. The theme matches each word of a
// query as a prefix, so the "a" and the "do" of a question would find "aggregate" and "doctor".
addEventListener("message", ({ data: message }) => {
  if (typeof message.data !== "string") return;
  const words = message.data.split(/[\s?]+/).filter((word) => word && lunr.stopWordFilter(word.toLowerCase()));
  if (words.length > 0) message.data = words.join(" ");
});
