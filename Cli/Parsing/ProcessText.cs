using System.Text;
using System.Text.Unicode;

namespace Wetware.Cli.Parsing;

/// <summary>
/// Detects arguments and environment variables with invalid encoding. .NET replaces invalid bytes by U+FFFD, but a user can also type that
/// character on purpose. On Linux, the original bytes are read to tell the two cases apart. Windows passes UTF-16 on unchanged.
/// </summary>
internal static class ProcessText
{
    /// <exception cref="UsageException">An argument had bytes that cannot be decoded.</exception>
    public static void RequireArguments(string[] arguments)
    {
        if (Array.FindIndex(arguments, static text => IsDamaged(text, "/proc/self/cmdline", "")) is >= 0 and var index)
        {
            throw new UsageException($"argument {index + 1} is not valid UTF-8; pass binary data on standard input.");
        }
    }

    /// <exception cref="UsageException">The variable had bytes that cannot be decoded.</exception>
    public static string? Variable(string name) =>
        Environment.GetEnvironmentVariable(name) is var text && text is not null && IsDamaged(text, "/proc/self/environ", name + "=")
            ? throw new UsageException($"{name} is not valid UTF-8.")
            : text;

    private static bool IsDamaged(string text, string original, string prefix)
    {
        if (Ascii.IsValid(text) || !text.EnumerateRunes().Contains(Rune.ReplacementChar))
        {
            return false;
        }

        if (!File.Exists(original))
        {
            return !OperatingSystem.IsWindows() || Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(text)) != text;
        }

        // Check the original bytes. Arguments must be valid UTF-8, and a variable must appear there with exactly the bytes of its text.
        var (all, wanted) = (File.ReadAllBytes(original), Encoding.UTF8.GetBytes($"\0{prefix}{text}\0"));
        return prefix is "" ? !Utf8.IsValid(all) : ((byte[])[0, .. all]).AsSpan().IndexOf(wanted) < 0;
    }
}
