using Wetware.Capnp;
using Wetware.Host.Consensus;
using Wetware.Protocol.Queues;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Host.Services.Queues;

/// <summary>Tells the commands that add data from those that remove some.</summary>
internal static class CommandEffects
{
    public static SpaceEffect Of(ReadOnlyMemory<byte> command)
    {
        try
        {
            using var message = new MessageReader();
            message.Open(command);
            var wire = message.GetRoot<Wire.Command.Reader>();
            return wire.Which switch
            {
                Wire.Command.Which.Purge or Wire.Command.Which.DeleteQueue => SpaceEffect.Clears,
                Wire.Command.Which.OpenSession or Wire.Command.Which.CloseSession => SpaceEffect.Clears,
                // A consumer opens its queue with the command that would create it.
                Wire.Command.Which.Lease or Wire.Command.Which.Tick or Wire.Command.Which.CreateQueue => SpaceEffect.Drains,
                Wire.Command.Which.Transact when !Adds(wire) => SpaceEffect.Drains,
                Wire.Command.Which.Transfer when (TransferStep)wire.Transfer.Step is TransferStep.Release or TransferStep.Discard =>
                    SpaceEffect.Clears,
                _ => SpaceEffect.Fills,
            };
        }
        catch (DecodeException)
        {
            return SpaceEffect.Fills;
        }
    }

    private static bool Adds(Wire.Command.Reader transaction)
    {
        foreach (var operation in transaction.Transact)
        {
            if (operation.Which is Wire.Operation.Which.Enqueue or Wire.Operation.Which.Put)
            {
                return true;
            }
        }

        return false;
    }
}
