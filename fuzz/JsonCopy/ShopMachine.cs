using Wetware.Client;

namespace Wetware.Fuzz.JsonCopy;

/// <summary>Keeps a <see cref="Shop"/>. A query gets its history and its text.</summary>
internal sealed class ShopMachine : JsonMachine<Shop, Change, int, Answer>
{
    public const string Queue = "receipts";

    public override Answer Query(int query) => new View([.. State.History], State.ToString());

    protected override Answer Apply(Change command)
    {
        Process.Applied++;
        var receipt = State.Apply(command);
        Publish(Queue, receipt);
        if (command.Number % 16 == 0)
        {
            try
            {
                Publish("cut", receipt with { Note = "😀"[..1] });
            }
            catch (ArgumentException)
            {
                // Half of a surrogate pair. Each replica must publish it at cluster level 10, and refuse it at the other levels.
            }
        }

        return receipt;
    }
}
