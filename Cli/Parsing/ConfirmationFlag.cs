using System.CommandLine;

namespace Wetware.Cli.Parsing;

/// <summary>A flag that confirms a dangerous change. Only the command line sets it, so that the WW_OPEN of a node confirms nothing.</summary>
internal sealed class ConfirmationFlag : Option<bool>
{
    public ConfirmationFlag(string description, string name, params string[] aliases)
        : base(name, aliases) => Description = description;
}
