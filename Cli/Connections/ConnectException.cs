using Wetware.Core;

namespace Wetware.Cli.Connections;

/// <summary>No node let a command connect and log in.</summary>
internal sealed class ConnectException(WetwareException cause, string advice = "")
    : WetwareException(cause.Reason, cause.Message + advice, cause);
