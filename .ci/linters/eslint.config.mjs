import js from "@eslint/js";
import globals from "globals";

export default [
  js.configs.recommended,
  {
    // The JavaScript of FlowCut runs in the pages of the report and of a review.
    languageOptions: { globals: globals.browser },
    rules: { eqeqeq: "error", "no-var": "error", "prefer-const": "error" },
  },
];
