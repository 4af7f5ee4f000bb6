using Wetware.Rpc.Hooks;

namespace Wetware.Rpc.Vat;

/// <summary>Holds calls back until earlier calls, which took the long route through the peer, have arrived.</summary>
/// <param name="Gate">Where they wait.</param>
/// <param name="Target">The target of the calls. The embargo owns one reference.</param>
internal sealed record Embargo(PromiseHook Gate, ClientHook Target);
