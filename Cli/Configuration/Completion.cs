using System.CommandLine;
using System.CommandLine.Parsing;
using Wetware.Core;
using Wetware.Host.Settings;

namespace Wetware.Cli.Configuration;

/// <summary>
/// Completes a command line with options from the environment, and then from the file of <c>--config</c>. They are parsed like options on
/// the command line, so that all options are checked in one place.
/// </summary>
internal sealed class Completion
{
    private const string Prefix = "WW_";

    /// <summary>Variables that apply if the option's own variable is not set.</summary>
    private static readonly Dictionary<string, string> s_deprecated = new(StringComparer.Ordinal)
    {
        ["data-folder"] = "WW_DATA",
        ["identity-file"] = "WW_IDENTITY",
        ["namespace"] = "WW_NS",
    };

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

    /// <summary>A file with any options and the argument of its command.</summary>
    public static Option<string?> SpecOption { get; } =
        new("--spec")
        {
            Description = "File with these options in TOML, such as url = [\"https://example.org/\"] and depth = 3. Flags have precedence.",
            HelpName = "crawl.toml",
        };

    /// <summary>Completes a command line.</summary>
    /// <param name="arguments">The arguments from the user.</param>
    /// <param name="parsed">The result of parsing them.</param>
    /// <param name="configurable">Returns the options of all commands that can be configured elsewhere. Called only if needed.</param>
    /// <exception cref="WetwareOptionsException">The file cannot be used.</exception>
    public static Completion Of(string[] arguments, ParseResult parsed, Func<IEnumerable<Option>> configurable)
    {
        var known = new Lazy<HashSet<string>>(() =>
            configurable().Where(static option => !option.Hidden).Select(Name).ToHashSet(StringComparer.Ordinal)
        );
        var path = parsed.GetValue(FileOption) ?? Environment.GetEnvironmentVariable(Variable(Name(FileOption)));
        // A context on the command line must not lose against a forgotten variable, or the command goes to another cluster.
        var isChosen = parsed.GetResult(Contexts.Option) is not null;
        path = (isChosen || string.IsNullOrEmpty(path)) && ContextOf(parsed) is { } context ? Contexts.Find(context) : path;
        var file = string.IsNullOrEmpty(path) ? [] : ConfigurationFile.Read(path, known.Value);
        var origins = new Dictionary<string, string>(StringComparer.Ordinal);
        var added = new List<string>();
        AddSpec(parsed, origins, added);
        foreach (var option in parsed.CommandResult.Command.Options)
        {
            var name = Name(option);
            if (!origins.ContainsKey(name) && parsed.GetResult(option) is not { Implicit: false })
            {
                var variable = isChosen && name != "timeout" ? null : FromEnvironment(option);
                if (
                    (variable ?? file.FirstOrDefault(value => value.Name == name)) is { Texts.Count: > 0 } value
                    && known.Value.Contains(name)
                )
                {
                    origins[name] = value.Where;
                    added.AddRange(value.Texts.Select(text => $"{option.Name}={text}"));
                }
            }
        }

        // The arguments after two dashes belong to another program.
        var end = Array.IndexOf(arguments, "--") is >= 0 and var dashes ? dashes : arguments.Length;
        parsed = added.Count == 0 ? parsed : parsed.RootCommandResult.Command.Parse([.. arguments[..end], .. added, .. arguments[end..]]);
        return new Completion(parsed, known, origins);
    }

    /// <summary>
    /// Checks that every variable with this program's prefix belongs to an option. Other programs may use the same prefix, so only 'ww
    /// config' checks this.
    /// </summary>
    /// <exception cref="WetwareOptionsException">A variable does not belong to an option. The message names the first one.</exception>
    public void CheckVariables()
    {
        string[] known = [.. _known.Value.Append(Name(FileOption)).Append(Name(Contexts.Option)).Select(Variable), .. s_deprecated.Values];
        foreach (var name in Environment.GetEnvironmentVariables().Keys.OfType<string>().Order(StringComparer.Ordinal))
        {
            if (name.StartsWith(Prefix, StringComparison.Ordinal) && !known.Contains(name))
            {
                throw new WetwareOptionsException($"there is no option for the variable {name}{NearestName.Advice(name, known)}");
            }
        }
    }

    /// <summary>The source of an option: a variable or a line of a file; null if neither.</summary>
    public string? OriginOf(Option option) => _origins.GetValueOrDefault(Name(option));

    /// <summary>The source of the value with an error; null for the command line.</summary>
    public string? OriginOf(ParseError error) => error.SymbolResult is OptionResult result ? OriginOf(result.Option) : null;

    private static string? ContextOf(ParseResult parsed) =>
        parsed.CommandResult.Command.Options.Contains(Contexts.Option)
            ? parsed.GetValue(Contexts.Option) ?? FromEnvironment(Contexts.Option)?.Texts[0] ?? Contexts.Current
            : null;

    private static void AddSpec(ParseResult parsed, Dictionary<string, string> origins, List<string> added)
    {
        var command = parsed.CommandResult.Command;
        if (!command.Options.Contains(SpecOption) || parsed.GetValue(SpecOption) is not { } path)
        {
            return;
        }

        var options = command.Options.Except([SpecOption, Contexts.Option]).ToDictionary(Name, StringComparer.Ordinal);
        var argument = command.Arguments[0];
        foreach (var value in ConfigurationFile.Read(path, [.. options.Keys, argument.Name], SpecOption.Name))
        {
            if (!options.TryGetValue(value.Name, out var option))
            {
                added.AddRange(parsed.GetResult(argument) is { Tokens.Count: > 0 } ? [] : value.Texts);
            }
            else if (parsed.GetResult(option) is not { Implicit: false })
            {
                origins[value.Name] = value.Where;
                added.AddRange(value.Texts.Select(text => $"{option.Name}={text}"));
            }
        }
    }

    private static GivenValue? FromEnvironment(Option option)
    {
        var variable = Variable(Name(option));
        if (string.IsNullOrEmpty(Environment.GetEnvironmentVariable(variable)))
        {
            variable = s_deprecated.GetValueOrDefault(Name(option), variable);
        }

        return Environment.GetEnvironmentVariable(variable) is not { Length: > 0 } text
            ? null
            : new GivenValue(Name(option), option.Arity.MaximumNumberOfValues > 1 ? Setting.Split(text) : [text], variable);
    }

    private static string Name(Option option) => option.Name.TrimStart('-');

    private static string Variable(string name) => Prefix + name.Replace('-', '_').ToUpperInvariant();
}
