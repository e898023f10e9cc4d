// [config]
// next.config.mjs. Without this, each bundle would have its own copy of the client.
export default { serverExternalPackages: ["postrider"] };
// [config]
