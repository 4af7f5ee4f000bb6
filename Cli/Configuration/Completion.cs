using System.CommandLine;
using System.CommandLine.Parsing;
using Wetware.Cli.Parsing;
using Wetware.Core;
using Wetware.Host.Platform.Settings;

namespace Wetware.Cli.Configuration;

/// <summary>
/// Fills the options that a command line leaves unset from the environment, and then from the file of <c>--config</c>. The added values are
/// parsed like options on the command line, so that all options are checked in one place.
/// </summary>
internal sealed class Completion
{
    private const string Prefix = "WW_";

    private readonly Lazy<HashSet<string>> _known;
    private readonly Dictionary<string, string> _origins;

    private Completion(ParseResult parsed, Lazy<HashSet<string>> known, Dictionary<string, string> origins) =>
        (Parsed, _known, _origins) = (parsed, known, origins);

    /// <summary>The command line, including the added options.</summary>
    public ParseResult Parsed { get; }

    /// <summary>The configuration file. Every command has this option.</summary>
    public static Option<string?> FileOption { get; } =
        new("--config")
        {
            Description =
                "File of options in TOML, such as join-timeout = \"1m\". Flags and WW_... variables have precedence. [env: WW_CONFIG]",
            HelpName = "file",
            Recursive = true,
        };

    /// <summary>The option that names a TOML file with the command's options and its argument.</summary>
    public static Option<string?> SpecOption { get; } =
        new("--spec")
        {
            Description = "File with these options in TOML, such as url = [\"https://example.org/\"] and depth = 3. Flags have precedence.",
            HelpName = "crawl.toml",
        };

    /// <summary>Completes a command line.</summary>
    /// <param name="line">What the user has typed. The options from the environment and from files are added to it.</param>
    /// <param name="parsed">The result of parsing it.</param>
    /// <param name="configurable">
    /// Returns the options, of any command, that the environment or a configuration file may set. Called only if needed.
    /// </param>
    /// <exception cref="WetwareOptionsException">A file cannot be used, or a value is invalid.</exception>
    /// <exception cref="UsageException">An environment variable is not valid text.</exception>
    public static Completion Of(CommandLine line, ParseResult parsed, Func<IEnumerable<Option>> configurable)
    {
        if (line.Command.Options.Any(option => Name(option) == SecretOptions.ValueName && line.Has(option)))
        {
            throw new UsageException("other users can read a command line, so give the secret with --secret-file or WW_SECRET.");
        }

        var known = new Lazy<HashSet<string>>(() =>
            configurable().Where(static option => !option.Hidden).Select(Name).ToHashSet(StringComparer.Ordinal)
        );
        var path = parsed.GetValue(FileOption) ?? ProcessText.Variable(Variable(Name(FileOption)));
        // A context (a saved set of connection options) that is named on the command line overrides the environment. Otherwise, a forgotten
        // variable could send the command to another cluster.
        var isChosen = parsed.GetResult(Contexts.Option) is not null;
        path = (isChosen || string.IsNullOrEmpty(path)) && ContextOf(parsed) is { } context ? Contexts.Find(context) : path;
        var file = string.IsNullOrEmpty(path) ? [] : ConfigurationFile.Read(path, known.Value);
        var (origins, typed) = (new Dictionary<string, string>(StringComparer.Ordinal), line.ArgumentCount);
        AddSpec(line, parsed, origins);
        Fill(option => isChosen && Name(option) != "timeout" ? null : FromEnvironment(option) ?? RefuseShortVariable(option, known));
        Fill(option => file.FirstOrDefault(value => value.Name == Name(option)));
        return new Completion(origins.Count == 0 && line.ArgumentCount == typed ? parsed : line.Parse(), known, origins);

        // Fills the unset options from one source, except those that conflict with an option that is already set. A single source is
        // allowed to set two options that exclude each other, because a node and its clients can share one configuration file.
        void Fill(Func<Option, GivenValue?> source)
        {
            var open = line.Command.Options.Where(option =>
                option is not (JsonFlag or ConfirmationFlag)
                && !line.Has(option)
                && !Conflicts.RivalsOf(line.Command, option).Any(line.Uses)
            );
            foreach (var option in open.ToList())
            {
                if (source(option) is { Texts.Count: > 0 } value && known.Value.Contains(value.Name))
                {
                    origins[value.Name] = value.Where;
                    Add(value, text => line.Add(option, text));
                }
            }
        }
    }

    /// <summary>
    /// Checks that every environment variable that starts with <c>WW_</c> belongs to an option. Other programs may use the same prefix, so
    /// only 'ww config' checks this.
    /// </summary>
    /// <exception cref="WetwareOptionsException">A variable does not belong to an option. The message names the first one.</exception>
    public void CheckVariables()
    {
        string[] known = [.. _known.Value.Append(Name(FileOption)).Append(Name(Contexts.Option)).Select(Variable)];
        foreach (var name in Environment.GetEnvironmentVariables().Keys.OfType<string>().Order(StringComparer.Ordinal))
        {
            if (name.StartsWith(Prefix, StringComparison.Ordinal) && !known.Contains(name))
            {
                throw new WetwareOptionsException($"there is no option for the variable {name}{NearestName.Advice(name, known)}");
            }
        }
    }

    /// <summary>The environment variable or the line of a file that has set an option; null if neither has.</summary>
    public string? OriginOf(Option option) => _origins.GetValueOrDefault(Name(option));

    /// <summary>The variable or file line that supplied the invalid value; null if the value came from the command line.</summary>
    public string? OriginOf(ParseError error) => error.SymbolResult is OptionResult result ? OriginOf(result.Option) : null;

    private static string? ContextOf(ParseResult parsed) =>
        parsed.CommandResult.Command.Options.Contains(Contexts.Option)
            ? parsed.GetValue(Contexts.Option) ?? FromEnvironment(Contexts.Option)?.Texts[0] ?? Contexts.Current
            : null;

    private static void AddSpec(CommandLine line, ParseResult parsed, Dictionary<string, string> origins)
    {
        var command = line.Command;
        if (!command.Options.Contains(SpecOption) || parsed.GetValue(SpecOption) is not { } path)
        {
            return;
        }

        var options = command.Options.Except([SpecOption, Contexts.Option]).ToDictionary(Name, StringComparer.Ordinal);
        var open = options.Values.Where(option => !line.Has(option) && !Conflicts.RivalsOf(command, option).Any(line.Uses)).ToList();
        foreach (var value in ConfigurationFile.Read(path, [.. options.Keys, command.Arguments[0].Name], SpecOption.Name))
        {
            if (!options.TryGetValue(value.Name, out var option) && line.ArgumentCount == 0)
            {
                Add(value, line.AddArgument);
            }
            else if (option is not null && open.Contains(option))
            {
                origins[value.Name] = value.Where;
                Add(value, text =>
                {
                    line.Add(option, text);
                    line.RefuseConflicts();
                });
            }
        }
    }

    private static void Add(GivenValue value, Action<string> add)
    {
        try
        {
            // Join the secrets of an array. As several values of one option, they would appear in the error.
            foreach (var text in value.Name == SecretOptions.ValueName ? [string.Join(',', value.Texts)] : value.Texts)
            {
                add(text);
            }
        }
        catch (UsageException failure)
        {
            throw new WetwareOptionsException($"{value.Where}: {failure.Message}");
        }
    }

    private static GivenValue? FromEnvironment(Option option)
    {
        var variable = Variable(Name(option));
        return ProcessText.Variable(variable) is not { Length: > 0 } text
            ? null
            : new GivenValue(Name(option), option.Arity.MaximumNumberOfValues > 1 ? Setting.Split(text) : [text], variable);
    }

    /// <summary>
    /// Refuses a variable that is named after a short flag of an unset option, as WW_DATA is after <c>--data</c>. If it were ignored, a node
    /// would start on another folder than its user has named.
    /// </summary>
    /// <returns>Null.</returns>
    private static GivenValue? RefuseShortVariable(Option option, Lazy<HashSet<string>> known)
    {
        foreach (var alias in option.Aliases.Where(static alias => alias.StartsWith("--", StringComparison.Ordinal)))
        {
            var variable = Variable(alias[2..]);
            if (!string.IsNullOrEmpty(Environment.GetEnvironmentVariable(variable)) && known.Value.Contains(Name(option)))
            {
                throw new WetwareOptionsException($"there is no option for the variable {variable}; rename it to {Variable(Name(option))}");
            }
        }

        return null;
    }

    private static string Name(Option option) => option.Name.TrimStart('-');

    private static string Variable(string name) => Prefix + name.Replace('-', '_').ToUpperInvariant();
}
