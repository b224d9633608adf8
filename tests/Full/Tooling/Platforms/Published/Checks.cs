// What neither the README's programs nor the command reach. It is published with them, and prints what it finds.
using Paxtor;

switch (args)
{
    case ["fence", string file, string token]:
        try
        {
            await FencedFile.WriteAsync(
                file,
                (to, stop) => to.WriteAsync("new"u8.ToArray(), stop).AsTask(),
                long.Parse(token)
            );
            Console.WriteLine("written");
        }
        catch (Exception e) when (e is StaleTokenException or IOException)
        {
            Console.WriteLine($"{e.GetType().Name}: {e.Message}");
        }

        break;
    default:
        throw new ArgumentException($"There is no check '{string.Join(' ', args)}'.");
}
