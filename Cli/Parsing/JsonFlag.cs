using System.CommandLine;

namespace Wetware.Cli.Parsing;

/// <summary>
/// A <c>--json</c> that only the command line sets. WW_JSON and <c>json = true</c> also choose the format of a node's log, and scripts
/// next to such a node rely on the plain output of this command.
/// </summary>
internal sealed class JsonFlag : Option<bool>
{
    public JsonFlag()
        : base("--json") => Description = "Print JSON, one object per line.";
}
