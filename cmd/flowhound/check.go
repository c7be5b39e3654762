package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/flowhound/app"
	"github.com/flowhound/flowhound/cmd/internal/admin"
	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/defaults"
	"github.com/flowhound/flowhound/internal/config"
	"github.com/flowhound/flowhound/internal/escape"
)

func newCheckCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "check [FILE]",
		Short: "validate a configuration and print what differs from the defaults",
		Long: `Validates a configuration, merges in the environment variables, and prints the settings that
differ from the defaults. An unknown or invalid key is reported with its file, line and column.
A missing or damaged asn_database is an error too.

It warns of what would stop flowhound run on this machine, such as a missing secret or a
port in use. Warnings go to standard error and leave the exit status at 0.

With --all, it prints every key with its meaning. Without FILE, it checks the file of
flowhound setup, or else prints a template. JSON always has every key.`,
		Example: "  flowhound check flowhound.yaml\n  flowhound check --all flowhound.yaml\n  flowhound check > template.yaml",
		Args:    cobra.MaximumNArgs(1),
	}
	output := cli.AddOutputFlag(cmd)
	file := cmd.Flags().StringP("config", "c", "", "the configuration `file`, in place of FILE")
	all := cmd.Flags().Bool("all", false, "print every key with its meaning, also those that have their default")
	reload := cmd.Flags().Bool("reload", false, "also read the feeds and certificates, as a reload does, and print only problems and the state of each feed")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		path := *file
		if len(args) == 1 && path != "" {
			return errors.New("check: want either FILE or --config")
		}
		if len(args) == 1 {
			path = args[0]
		}
		cfg, err := app.LoadConfig(cmp.Or(path, defaults.SetupConfig("")), nil)
		if err != nil {
			return err
		}
		if *reload {
			return checkReload(cmd, cfg, *output)
		}
		return checkStart(cmd, cfg, *output, *all)
	}
	return cmd
}

// checkStart warns of what a start would meet, and prints the configuration.
func checkStart(cmd *cobra.Command, cfg app.Config, output cli.Format, all bool) error {
	printWarnings(cmd, cfg.Warnings...)
	if err := checkOptionalFiles(cfg); err != nil {
		return err
	}
	var obstacles []error
	if cfg.File != "" {
		obstacles = append(cfg.Obstacles(), cfg.IdleSettings()...)
		for _, warning := range cfg.Collector.Subscribers.LineWarnings() {
			obstacles = append(obstacles, errors.New(warning))
		}
	}
	printWarnings(cmd, obstacles...)
	switch {
	case output == cli.JSON: // programs read the defaults from it
		return config.DumpJSON(cmd.OutOrStdout(), cfg)
	case all:
		return config.Dump(cmd.OutOrStdout(), cfg, app.ConfigDocs())
	case cfg.File == "":
		return printTemplate(cmd, cfg)
	}
	return printChanges(cmd.OutOrStdout(), cfg, len(cfg.Warnings)+len(obstacles) > 0)
}

// checkReload fails if a reload would not apply all of a configuration.
func checkReload(cmd *cobra.Command, cfg app.Config, output cli.Format) error {
	printWarnings(cmd, cfg.Warnings...)
	if err := checkOptionalFiles(cfg); err != nil {
		printWarnings(cmd, err)
	}
	printWarnings(cmd, cfg.Collector.Subscribers.LineWarnings()...)
	if len(cfg.Collector.Feeds)+len(cfg.Collector.Seeds) == 0 {
		return cfg.CheckFiles()
	}
	return errors.Join(cfg.CheckFiles(), admin.CheckFeeds(cmd, cfg, output))
}

// checkOptionalFiles reads the files without which a reload succeeds.
func checkOptionalFiles(cfg app.Config) error {
	_, textsErr := cfg.Report.LoadTexts()
	return errors.Join(cfg.CheckASNDatabase(), textsErr)
}

func printWarnings[T any](cmd *cobra.Command, warnings ...T) {
	for _, w := range warnings {
		fmt.Fprintln(cmd.ErrOrStderr(), "warning:", escape.Lines(fmt.Sprint(w)))
	}
}

// printTemplate prints every key, and then says that no file was checked.
func printTemplate(cmd *cobra.Command, cfg app.Config) error {
	if err := config.Dump(cmd.OutOrStdout(), cfg, app.ConfigDocs()); err != nil {
		return err
	}
	fmt.Fprintln(cmd.ErrOrStderr(), "no file was given, so these are the defaults; flowhound check FILE validates yours")
	return nil
}

// printChanges prints the shortest configuration file that means the same as cfg.
func printChanges(w io.Writer, cfg app.Config, hasWarned bool) error {
	verdict := "The configuration is valid."
	if hasWarned {
		verdict = "The keys are valid, but see the warnings."
	}
	fmt.Fprintln(w, "#", verdict, "Keys with their default are left out; --all prints them.")
	return config.DumpChanges(w, cfg, app.DefaultConfig())
}
