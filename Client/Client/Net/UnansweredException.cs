using Wetware.Core;

namespace Wetware.Client.Net;

/// <summary>
/// A node did not answer in time. It may answer a later attempt, unlike a node that refuses or an address without a listener. For example,
/// its host may be slow because it is starting many nodes at once.
/// </summary>
internal sealed class UnansweredException(string message, Exception inner) : WetwareException(FailureReason.TimedOut, message, inner);
