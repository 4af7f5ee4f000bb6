using Wetware.Client;
using Wetware.Client.Net;
using Wetware.Protocol.Wire;
using Wetware.Rom.Host;
using Wetware.Rpc;
using Wetware.Rpc.Transport;

namespace Wetware.Rom;

/// <summary>The cluster, as a ROM sees it. A ROM is a program that is published as a WebAssembly module.</summary>
public static class Guest
{
    private static Task<WetwareSession>? s_session;

    /// <summary>
    /// Returns the program's session, which has the services that <c>--grant</c> names. Each call returns the same session. It is valid
    /// until the program ends.
    /// </summary>
    /// <exception cref="PlatformNotSupportedException">The program does not run as a WebAssembly module.</exception>
    public static unsafe Task<WetwareSession> ConnectAsync(CancellationToken cancellationToken = default)
    {
        if (Native.Shared is null)
        {
            throw new PlatformNotSupportedException(
                "only a ROM has a session: run `dotnet publish`, and then `ww run` with the .wasm file"
            );
        }

        return (s_session ??= OpenAsync()).WaitAsync(cancellationToken);
    }

    private static async Task<WetwareSession> OpenAsync()
    {
        // The connection lasts as long as the program, and needs no timer, because the node cannot freeze without the program.
        var connection = RpcConnection.Start(
            Transports.FromStream(new NodeSocket(), "the node"),
            RpcOptions.Default with
            {
                SilenceMax = null,
            }
        );
        using var context = connection.Bootstrap<BootContext.Client>();
        using var answer = context.Session();
        var results = await answer.ConfigureAwait(false);

        // A failure that no caller receives, such as that of a consumer's handler, goes to standard error.
        var owner = new SessionOwner { Log = static failure => Console.Error.WriteLine(failure) };
        return new WetwareSession(new FixedSession(HeldSession.From(results.Session)) { Owner = owner });
    }
}
