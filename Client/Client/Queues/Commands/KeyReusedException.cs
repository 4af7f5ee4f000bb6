using Wetware.Core;

namespace Wetware.Client;

/// <summary>Thrown if an idempotency key was already used for a different request. The new request had no effect.</summary>
internal sealed class KeyReusedException() : WetwareException(FailureReason.Conflict, "the idempotency key was used for another request");
