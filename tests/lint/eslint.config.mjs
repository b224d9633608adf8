import js from "@eslint/js";
import globals from "globals";

export default [
  js.configs.recommended,
  { languageOptions: { globals: globals.browser } },
  // The product's JavaScript runs in a browser; that of the tests may also run in Node.js.
  { files: ["tests/**"], languageOptions: { globals: globals.node } },
];
