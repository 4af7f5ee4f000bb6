namespace Wetware.Linearizability;

/// <summary>A history file has the wrong format. The message names the line.</summary>
/// <param name="line">The line, counted from 1.</param>
/// <param name="message">What is wrong there.</param>
public sealed class HistoryFormatException(int line, string message) : FormatException($"line {line}: {ValueText.Printable(message)}")
{
    /// <summary>The line, counted from 1.</summary>
    public int Line { get; } = line;
}
