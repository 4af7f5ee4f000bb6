namespace Wetware.Protocol.Routing;

/// <summary>A syntax error in the text of a routing query, which selects nodes by their names or labels.</summary>
/// <param name="Text">The whole query.</param>
/// <param name="Position">The index of the first wrong character, or the length of the text if something is missing.</param>
/// <param name="Message">The error in one line.</param>
public sealed record QueryError(string Text, int Position, string Message)
{
    /// <summary>Three lines: the query, a caret under the error, and the message.</summary>
    public override string ToString() => $"{Text}\n{new string(' ', Position)}^\n{Message}";
}
