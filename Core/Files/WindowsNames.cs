namespace Wetware.Core.Files;

/// <summary>File names that mean something else on Windows.</summary>
internal static class WindowsNames
{
    /// <summary>Whether a name opens a device, in any folder and with any extension.</summary>
    public static bool IsDevice(string name) =>
        name.Split('.')[0].TrimEnd().ToUpperInvariant() switch
        {
            "CON" or "PRN" or "AUX" or "NUL" or "CONIN$" or "CONOUT$" => true,
            [.. "COM" or "LPT", (>= '0' and <= '9') or '¹' or '²' or '³'] => true,
            _ => false,
        };

    /// <summary>
    /// Whether a component of a path means the same on Windows as on Unix. On Windows, a backslash would split it, a colon selects an
    /// alternate data stream, and trailing dots and spaces are dropped.
    /// </summary>
    public static bool IsLiteral(string component) =>
        component is "." or ".." || !(component is [.., '.' or ' '] || component.AsSpan().ContainsAny('\\', ':') || IsDevice(component));
}
