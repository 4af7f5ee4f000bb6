using System.Net;

namespace Wetware.Membership.Boot;

/// <summary>A discovery datagram that a search for peers wants to send.</summary>
/// <param name="Kind">A request, which asks one address, or a survey, which asks a multicast group.</param>
/// <param name="Distance">For a survey: how widely it asks. A higher distance makes more peers answer.</param>
/// <param name="To">The destination.</param>
internal readonly record struct BootQuestion(BootPacketKind Kind, byte Distance, IPEndPoint To);
