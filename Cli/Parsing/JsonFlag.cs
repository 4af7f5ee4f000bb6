using System.CommandLine;

namespace Wetware.Cli.Parsing;

/// <summary>
/// A <c>--json</c> that only the command line sets. An operator may set WW_JSON, or <c>json = true</c> in a configuration file, to get a
/// node's log as JSON. Scripts that share that environment or file still expect plain text from the commands with this flag.
/// </summary>
internal sealed class JsonFlag : Option<bool>
{
    public JsonFlag()
        : base("--json") => Description = "Print JSON, one object per line.";
}
