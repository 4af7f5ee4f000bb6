namespace Wetware.Cli.ConsoleIO;

/// <summary>Colours for terminals, unless NO_COLOR is set (no-color.org). Colour never carries information that the text lacks.</summary>
internal static class AnsiColors
{
    /// <summary>Whether standard error gets colours.</summary>
    public static bool IsOnForErrors => IsWanted && !Console.IsErrorRedirected;

    /// <summary>Whether the terminal understands escape sequences.</summary>
    public static bool HasEscapes =>
        Environment.GetEnvironmentVariable("TERM") is { Length: > 0 } and not "dumb"
        || Environment.GetEnvironmentVariable("WT_SESSION") is not null;

    private static bool IsWanted => HasEscapes && string.IsNullOrEmpty(Environment.GetEnvironmentVariable("NO_COLOR"));

    /// <summary>Green or red text for standard output.</summary>
    public static string Verdict(bool isGood, string text) =>
        IsWanted && !Console.IsOutputRedirected ? Paint(isGood ? 32 : 31, text) : text;

    /// <summary>Red text for standard error.</summary>
    public static string Error(string text) => IsOnForErrors ? Paint(31, text) : text;

    private static string Paint(int color, string text) => TerminalWriter.Own($"\e[{color}m") + text + TerminalWriter.Own("\e[0m");
}
