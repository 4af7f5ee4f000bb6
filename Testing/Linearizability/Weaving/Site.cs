using Wetware.Linearizability.Barriers;
using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Weaving;

/// <summary>An instruction before which threads can switch.</summary>
/// <param name="Action">What it does, such as <c>read _count</c>.</param>
/// <param name="Method">The method that contains it, by its name in the source and not a name that the compiler has generated.</param>
/// <param name="File">The source file; null without symbols.</param>
/// <param name="Line">The line there.</param>
internal sealed record Site(string Action, string Method, string? File, int Line) : IAccessSite
{
    /// <summary>
    /// The name that traces show for the compiler-generated field that leads from a lambda's variables to those of the enclosing scope.
    /// </summary>
    public const string Closure = "captured variables";

    /// <summary>The action of a site that only marks the start of a statement.</summary>
    public const string Statement = "statement";

    /// <summary>The action of a site that only marks one side of a condition within a statement.</summary>
    public const string Branch = "branch";

    /// <summary>The name that the containing method shares with its async state machine. See <see cref="FunctionName"/>.</summary>
    public string? Function { get; init; }

    /// <summary>Whether an asynchronous method is suspended here.</summary>
    public bool IsAwait { get; init; }

    /// <summary>Whether the call's result goes straight into an assertion. See <see cref="CallResults.IsAsserted"/>.</summary>
    public bool IsAsserted { get; init; }

    /// <summary>Whether the call is a sleep, or a delay that the code waits for. See <see cref="CallResults.IsPause"/>.</summary>
    public bool IsPause { get; init; }

    public Ordering Ordering { get; init; }

    public string? Field => Action.Split(' ') is ["read" or "write", not "element" and var name] ? $"{Class}.{name}" : null;

    /// <summary>Whether the value that is read or written here is a boolean.</summary>
    public bool IsFlag { get; init; }

    /// <summary>
    /// Whether the access is compiler-generated, such as the link between two closures or the list behind a collection expression.
    /// </summary>
    public bool IsGenerated =>
        Action.EndsWith(Closure, StringComparison.Ordinal) || Function?.StartsWith("<>z__", StringComparison.Ordinal) == true;

    /// <summary>The name of the class in whose source the site is.</summary>
    public string Class => Method.Split('.')[0];

    public string Place => File is null ? Method : $"{File[(File.AsSpan().LastIndexOfAny('/', '\\') + 1)..]}:{Line}";

    /// <summary>The name of a method in the source, even for a lambda or a state machine in it, given the full name of its type.</summary>
    public static string MethodName(string type, string method)
    {
        var nesting = type.Split('[')[0].Split('/', '+');
        var written = Array.FindLast(nesting, static name => !name.StartsWith('<')) ?? type;
        var name = method == "MoveNext" && nesting[^1].StartsWith('<') ? nesting[^1] : method;

        // Strip the interface's full name, which precedes the method's name in an explicit implementation.
        name = name[0] is '<' or '.' ? name : name.Split('.')[^1];

        // The name of a state machine in a constructor has "-ctor" for ".ctor".
        name = Plain(name);
        return $"{Plain(written.Split('.')[^1])}.{(name[0] == '-' ? $".{name[1..]}" : name)}";
    }

    /// <summary>A name that a method shares with its state machine, but not with the lambdas in it.</summary>
    public static string FunctionName(string type, string method)
    {
        var nesting = type.Split('[')[0].Split('/', '+');
        var end = nesting[^1].LastIndexOf(">d", StringComparison.Ordinal);
        return method == "MoveNext" && nesting.Length > 1 && end > 0
            ? $"{string.Join('+', nesting[..^1])}.{nesting[^1][1..end]}"
            : $"{string.Join('+', nesting)}.{method}";
    }

    /// <summary>
    /// Extracts the source name from the generated name of a backing field, lambda or state machine, and drops any generic arity.
    /// </summary>
    public static string Plain(string name) => name.TrimStart('<').Split('>', '`')[0] is { Length: > 0 } inner ? inner : name;
}
