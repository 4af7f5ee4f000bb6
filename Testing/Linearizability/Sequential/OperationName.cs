using System.Text.RegularExpressions;

namespace Wetware.Linearizability.Sequential;

/// <summary>Shows a call by the source of its lambda: <c>(Account a, int n) => a.Add(n)</c> with the argument 3 is <c>Add(3)</c>.</summary>
internal sealed partial class OperationName
{
    private readonly string _text;
    private readonly string?[] _parameters = [];

    /// <param name="source">The source of the operation, or a name that the user has given.</param>
    /// <param name="operation">The user's function.</param>
    public OperationName(string? source, Delegate operation)
    {
        _text = source ?? operation.Method.Name;
        if (_text.Split("=>", 2) is [_, var body])
        {
            _text = string.Join(' ', body.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
            _parameters = Array.ConvertAll(operation.Method.GetParameters(), static one => one.Name);
        }
    }

    /// <summary>A variable, with the dot after it. A member's name and the label of an argument are none.</summary>
    [GeneratedRegex(@"(?<![\w.""])(?<name>\w+)(?![\w:])(?<dot>\.?)", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex Variable { get; }

    /// <summary>The operation, with the names of its parameters.</summary>
    public override string ToString() => _parameters.Length == 0 ? _text : With(_parameters[1..]!);

    public string With(object?[] arguments) => With(Array.ConvertAll(arguments, ValueText.Of));

    private string With(string[] arguments) =>
        _parameters.Length != arguments.Length + 1
            ? $"{_text}({string.Join(", ", arguments)})"
            : Variable.Replace(_text, match => Array.IndexOf(_parameters, match.Groups["name"].Value) switch
                {
                    0 when match.Groups["dot"].Length > 0 => "",
                    > 0 and var at => arguments[at - 1] + match.Groups["dot"].Value,
                    _ => match.Value,
                });
}
