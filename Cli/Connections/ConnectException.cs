using Wetware.Core;

namespace Wetware.Cli.Connections;

/// <summary>A command could not connect and log in to any node.</summary>
internal sealed class ConnectException(WetwareException cause, string advice = "")
    : WetwareException(cause.Reason, cause.Message + advice, cause);
