using System.CommandLine;
using System.CommandLine.Help;

namespace Wetware.Cli.Parsing;

/// <summary>
/// A command with its options and arguments, whether they were typed or come from the environment or a file. The parser library gets them
/// in an unambiguous form: each value joined to its option, and all arguments behind two dashes. So no value becomes an argument, and no
/// argument becomes an option or a response file (<c>@file</c>).
/// </summary>
/// <param name="path">The root, and the commands down to the one that runs.</param>
internal sealed class CommandLine(IReadOnlyList<Command> path)
{
    private readonly List<(Option Option, string? Text)> _options = [];
    private readonly List<string> _arguments = [];

    /// <summary>The command that runs.</summary>
    public Command Command => path[^1];

    /// <summary>The words that select it, such as <c>ww queue dead ls</c>.</summary>
    public string Path => string.Join(' ', path.Skip(1).Select(static command => command.Name).Prepend("ww"));

    /// <summary>Its options, including those that it inherits.</summary>
    public IEnumerable<Option> Options =>
        Command.Options.Concat(path.SkipLast(1).SelectMany(static above => above.Options).Where(static option => option.Recursive));

    public bool IsHelp => _options.Exists(static given => given.Option is HelpOption);

    /// <summary>The argument that the next word would be; null if all are complete.</summary>
    public Argument? NextArgument
    {
        get
        {
            var left = _arguments.Count;
            return Command.Arguments.FirstOrDefault(argument => (left -= argument.Arity.MaximumNumberOfValues) < 0);
        }
    }

    public int ArgumentCount => _arguments.Count;

    /// <summary>What the user should know about how the line was read.</summary>
    public List<string> Notes { get; } = [];

    public bool Has(Option option) => _options.Exists(given => given.Option == option);

    /// <summary>Whether an option is given, and not as false.</summary>
    public bool Uses(Option option) =>
        _options.Exists(given => given.Option == option && !(SymbolValues.IsFlag(option) && given.Text == "false"));

    /// <param name="option">One of <see cref="Options"/>.</param>
    /// <param name="text">Its value as typed; null for none.</param>
    /// <exception cref="UsageException">The value is invalid, or contradicts an earlier one.</exception>
    public void Add(Option option, string? text)
    {
        text = SymbolValues.IsFlag(option) ? text ?? "true" : text;
        string?[] values = text is null ? [null] : [.. SymbolValues.Read(option, text)];
        if (option.Arity.MaximumNumberOfValues <= 1 && _options.FindIndex(given => given.Option == option) is >= 0 and var earlier)
        {
            if (_options[earlier].Text != values[0])
            {
                var both = option.Name is "--secret" ? "" : $": '{_options[earlier].Text}' and '{values[0]}'";
                throw new UsageException($"{option.Name} is given twice{both}.");
            }

            return;
        }

        _options.AddRange(values.Select(value => (option, value)));
    }

    /// <exception cref="UsageException">The command takes no further argument, or the value is invalid.</exception>
    public void AddArgument(string text) =>
        _arguments.Add(SymbolValues.Read(NextArgument ?? throw new UsageException($"unexpected '{text}'."), text));

    /// <exception cref="UsageException">Two options exclude each other.</exception>
    public void RefuseConflicts()
    {
        foreach (var (option, _) in _options)
        {
            if (Uses(option) && Conflicts.RivalsOf(Command, option).FirstOrDefault(Uses) is { } rival)
            {
                throw new UsageException($"{option.Name} and {rival.Name} exclude each other.");
            }
        }
    }

    public ParseResult Parse()
    {
        List<string> words = [.. path.Skip(1).Select(static command => command.Name)];
        foreach (var (option, text) in _options)
        {
            // Pass an empty value as a separate word, because the parser library would take the word after "--name=" as the value.
            words.AddRange(
                text is null ? [option.Name]
                : text is "" ? [option.Name, ""]
                : new[] { $"{option.Name}={text}" }
            );
        }

        words.AddRange(_arguments.Count == 0 ? [] : _arguments.Prepend("--"));
        return path[0].Parse(words, new ParserConfiguration { ResponseFileTokenReplacer = null });
    }
}
