// Package checklist turns what is known of a node into its list of problems.
package checklist
