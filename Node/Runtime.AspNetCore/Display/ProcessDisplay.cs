using System.Globalization;
using Wetware.Client;
using Wetware.Core;

namespace Wetware.AspNetCore.Display;

/// <summary>Named processes, as the dashboard and <c>ww</c> show them.</summary>
internal static class ProcessDisplay
{
    /// <summary>
    /// A named process as an object for JSON. The node's id is also included as text, because JavaScript rounds large numbers.
    /// </summary>
    public static object Describe(string name, ProcessAddress process) =>
        new
        {
            name,
            node_id = process.Node.Value,
            process_id = process.Process,
            server = process.Node.ToString(),
            pid = process.Process,
        };

    /// <summary>Reads a server id as <c>ww ls --json</c> prints it.</summary>
    public static ServerId ParseNode(string text) =>
        ulong.TryParse(text.TrimStart('/'), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var id)
            ? new ServerId(id)
            : throw new WetwareException(
                FailureReason.Invalid,
                $"'{text}' is not a server id of up to 16 hex digits; 'ww ls --json' lists them"
            );
}
