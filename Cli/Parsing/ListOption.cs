using System.CommandLine;
using Wetware.Core.Text;

namespace Wetware.Cli.Parsing;

/// <summary>An option that can be repeated, and also takes several values with commas between them.</summary>
internal sealed class ListOption(string name, params string[] aliases) : Option<string[]>(name, aliases)
{
    /// <summary>
    /// Splits one value into its entries. An option can replace this function. The default splits at commas, but not within the address of
    /// a Unix socket, whose path can contain commas.
    /// </summary>
    public Func<string, string[]> Split { get; init; } =
        static text =>
            text.StartsWith("/unix/", StringComparison.Ordinal) && !text.Contains(",/", StringComparison.Ordinal)
                ? [text]
                : ListText.Split(text);

    /// <summary>
    /// For an option whose value is optional: decides whether the word after the option is its value, and not an argument of the command.
    /// </summary>
    public Func<string, bool> IsValue { get; init; } = static _ => true;
}
