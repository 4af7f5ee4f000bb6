using System.CommandLine;
using System.CommandLine.Help;
using Wetware.Core.Text;

namespace Wetware.Cli.Parsing;

/// <summary>
/// Sorts the words that a user has typed into options, their values and arguments. A word in the place of an argument is data, unless it
/// starts with a dash. <c>@file</c> names a file of arguments, and <c>/?</c> asks for help, only in positions where no data is expected.
/// </summary>
internal sealed class WordReader
{
    private readonly List<string> _words;
    private readonly ResponseFiles _files = new();
    private int _next;

    /// <summary>Finds the command.</summary>
    /// <exception cref="UsageException">A file of arguments cannot be read.</exception>
    public WordReader(Command root, IEnumerable<string> words)
    {
        _words = [.. words];
        Line = new CommandLine(CommandPath.Take(root, _words, _files));
    }

    /// <summary>What has been read.</summary>
    public CommandLine Line { get; }

    private string? Ahead => _words.ElementAtOrDefault(_next);

    /// <summary>Reads the options and arguments.</summary>
    /// <exception cref="UsageException">
    /// The line has errors, and the message describes the first. Errors are ignored if the line asks for help with an existing command.
    /// </exception>
    public CommandLine Read()
    {
        UsageException? first = null;
        for (var isData = false; Ahead is { } word; )
        {
            _next++;
            if (first is null && Line.Command is { Action: null } group && IsArgument(word, isData) && word != "--")
            {
                throw new UsageException(Suggestions.ForCommand(word, group));
            }

            try
            {
                isData |= Read(word, isData);
            }
            catch (UsageException failure)
            {
                first ??= failure;
            }
        }

        return first is null || Line.IsHelp ? Line : throw first;
    }

    private static bool IsOption(string word) => word is ['-', _, ..];

    private bool IsArgument(string word, bool isData) =>
        isData || !(IsOption(word) || (word is "/?" or "/h" or ['@', _, ..] && Line.NextArgument is null));

    /// <returns>Whether the word is "--", after which all words are arguments.</returns>
    private bool Read(string word, bool isData)
    {
        if (IsArgument(word, isData))
        {
            NoteIfFile(word, isData, "put '--' before it");
            Line.AddArgument(word);
        }
        else if (word is ['@', ..])
        {
            _files.Expand(_words, _next - 1);
            _next--;
        }
        else if (word is ['/', ..])
        {
            // A word such as /? asks for help only before the first argument. Later, it is more likely a surplus argument.
            Line.Add(
                Line.ArgumentCount == 0 ? Line.Options.OfType<HelpOption>().First() : throw new UsageException($"unexpected '{word}'."),
                null
            );
        }
        else if (word != "--")
        {
            ReadOption(word);
            if (Line is { Command.Name: "lock", ArgumentCount: > 1 })
            {
                Line.Notes.Add($"'{word}' is read as an option of ww; to pass it to the <command>, put '--' before the command");
            }
        }

        return word == "--";
    }

    private void ReadOption(string word)
    {
        var end = word.AsSpan().IndexOfAny('=', ':');
        if (Find(end < 0 ? word : word[..end]) is { } option)
        {
            Add(option, end < 0 ? null : word[(end + 1)..]);
            return;
        }

        // Single-letter options can share a dash, and the last one can have a value: -wn5. But -json is not -j with the value "son".
        var letters = new List<Option>();
        var isLong = word[1] == '-' || Find("-" + (end < 0 ? word : word[..end])) is not null;
        while (letters.Count + 1 < word.Length && letters.TrueForAll(static one => one.Arity.MinimumNumberOfValues == 0))
        {
            var letter = isLong ? null : Find($"-{word[letters.Count + 1]}");
            letters.Add(letter ?? throw new UsageException(Suggestions.ForOption(word, Line)));
        }

        letters[..^1].ForEach(flag => Line.Add(flag, null));
        var rest = word[(letters.Count + 1)..];
        if (rest.Length > 0 && rest.All(static one => char.IsLetter(one) || one == ' '))
        {
            NoteIfData(word, $"{letters[^1].Name} '{rest}'", CountArguments(_next));
        }

        Add(
            letters[^1],
            rest is "" ? null
                : rest is ['=' or ':', .. var value] ? value
                : rest
        );
    }

    private void Add(Option option, string? value)
    {
        if (value is not null && option.Arity.MaximumNumberOfValues == 0)
        {
            throw new UsageException($"{option.Name} takes no value.");
        }

        if (value is null && Ahead is { } next && IsValue(option, next))
        {
            value = _words[_next++];
            NoteIfFile(value, isData: false, $"write {option.Name}={value}");
        }

        if (value is null && option.Arity.MinimumNumberOfValues > 0)
        {
            var advice = Ahead is { } other and not "--" ? $"; if that is '{other}', write {option.Name}={other}" : "";
            throw new UsageException($"{option.Name} needs a value{advice}.");
        }

        Line.Add(option, value);
    }

    /// <summary>
    /// Whether the next word is an option's value. The name of a known option is never taken for a value, because an unset shell variable
    /// can leave an option without its value.
    /// </summary>
    private bool IsValue(Option option, string next) =>
        SymbolValues.IsFlag(option) ? IsTruthValue(option, next)
        : option.Arity.MinimumNumberOfValues > 0 ? next != "--" && !(IsOption(next) && Find(next.Split('=')[0]) is not null)
        : option.Arity.MaximumNumberOfValues > 0
            && !IsOption(next)
            && (Line.NextArgument is null || (option as ListOption)?.IsValue(next) != false);

    /// <summary>
    /// Whether the word after a flag is the flag's value. If it could also be an optional argument, only "true" and "false" count as the
    /// flag's value; a 1 or a "no" is then the argument.
    /// </summary>
    private bool IsTruthValue(Option flag, string next)
    {
        if (BooleanText.Find(next) is null)
        {
            return false;
        }

        var (command, later) = (Line.Command, CountArguments(_next + 1));
        var count = Line.ArgumentCount + later;
        if (count >= command.Arguments.Sum(static argument => argument.Arity.MaximumNumberOfValues))
        {
            return true;
        }

        if (count < command.Arguments.Sum(static argument => argument.Arity.MinimumNumberOfValues))
        {
            return false;
        }

        if (bool.TryParse(next, out _))
        {
            NoteIfData(next, $"the value of {flag.Name}", later);
            return true;
        }

        if (Line.NextArgument is { } data && data.ValueType == typeof(string))
        {
            Line.Notes.Add($"'{next}' is read as the <{data.Name}>; for the value of {flag.Name}, write {flag.Name}={next}");
        }

        return false;
    }

    /// <summary>Adds a note on how a word was interpreted, if the user could also have meant it as the value or message to send.</summary>
    private void NoteIfData(string word, string reading, int laterArguments)
    {
        if (laterArguments == 0 && Line.NextArgument is { Name: "value" or "message" } data)
        {
            Line.Notes.Add($"'{word}' is read as {reading}; for the <{data.Name}>, put '--' before it");
        }
    }

    /// <summary>
    /// Adds a note if <c>@file</c> is read as text although that file exists. Release 0.1.0 read it as a file of arguments in any position.
    /// </summary>
    private void NoteIfFile(string word, bool isData, string remedy)
    {
        if (!isData && word is ['@', .. var path] && File.Exists(path))
        {
            Line.Notes.Add(
                $"'{word}' is read as text, not as a file; for a file of options, put it before the command; for the text, {remedy}"
            );
        }
    }

    /// <summary>Counts the words from index <c>from</c> on that are neither options nor values of options.</summary>
    private int CountArguments(int from)
    {
        var count = 0;
        for (var i = from; i < _words.Count; i++)
        {
            if (_words[i] == "--")
            {
                return count + _words.Count - i - 1;
            }

            count += IsOption(_words[i]) ? 0 : 1;
            if (Find(_words[i]) is { } option && _words.ElementAtOrDefault(i + 1) is { } next)
            {
                i +=
                    (SymbolValues.IsFlag(option) ? bool.TryParse(next, out _) : option.Arity.MaximumNumberOfValues > 0 && !IsOption(next))
                    || option.Arity.MinimumNumberOfValues > 0
                        ? 1
                        : 0;
            }
        }

        return count;
    }

    private Option? Find(string name) => IsOption(name) ? Line.Options.FirstOrDefault(option => CommandPath.IsNamed(option, name)) : null;
}
