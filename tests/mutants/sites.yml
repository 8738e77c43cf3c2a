# The places at which plant.py plants a mutant, as rules of ast-grep.
id: condition
language: rust
rule:
  any:
    - kind: if_expression
    - kind: match_pattern
  has: { field: condition, pattern: $SITE }
  not:
    inside: { kind: mod_item, stopBy: end, has: { field: name, regex: "^tests$" } }
---
id: statement
language: rust
rule:
  kind: expression_statement
  pattern: $SITE
  has: { kind: try_expression }
  not:
    inside: { kind: mod_item, stopBy: end, has: { field: name, regex: "^tests$" } }
