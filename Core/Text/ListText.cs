namespace Wetware.Core.Text;

/// <summary>Reads lists whose entries are separated by commas or line ends.</summary>
internal static class ListText
{
    /// <summary>The entries without the white space around them. Empty ones are left out.</summary>
    public static string[] Split(string text) =>
        text.Split([',', '\n', '\r'], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
}
