using System.Text.Json.Serialization;

namespace Wetware.Samples.Scheduler;

/// <summary>The JSON serialization of the messages in the queue of runs.</summary>
[JsonSerializable(typeof(RunTicket))]
internal sealed partial class TicketJson : JsonSerializerContext;
