using System.CommandLine;

namespace Wetware.Cli.Parsing;

/// <summary>
/// A flag that confirms a dangerous change. Only the command line sets it, so that a variable meant for a node, such as WW_OPEN, confirms
/// nothing by accident.
/// </summary>
internal sealed class ConfirmationFlag : Option<bool>
{
    public ConfirmationFlag(string description, string name, params string[] aliases)
        : base(name, aliases) => Description = description;
}
