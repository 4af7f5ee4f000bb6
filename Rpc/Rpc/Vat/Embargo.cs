using Wetware.Rpc.Hooks;

namespace Wetware.Rpc.Vat;

/// <summary>
/// Holds back new calls to a resolved promise until the earlier calls, which were sent to the peer and which the peer forwards back to this
/// side, have arrived. Otherwise the new calls would overtake them.
/// </summary>
/// <param name="Gate">The promise in which the new calls wait.</param>
/// <param name="Target">The target of the calls. The embargo owns one reference.</param>
internal sealed record Embargo(PromiseHook Gate, ClientHook Target);
