"""Runs a program in a root, and prints how many questions DNS got before it called port 443.

It is started in a network of its own, where it is the name server and every name is 127.0.0.2.
"""

import select
import socket
import subprocess
import sys

ADDRESS = "127.0.0.2"


def answer(query: bytes) -> bytes:
    question = query[12 : query.index(0, 12) + 5]
    records = int(question[-4:-2] == b"\0\1")
    record = bytes.fromhex("c00c 0001 0001 00000001 0004") + socket.inet_aton(ADDRESS)
    head = query[:2] + bytes.fromhex(f"8180 0001 {records:04} 0000 0000")
    return head + question + record * records


def main(command: list[str]) -> None:
    with socket.socket(type=socket.SOCK_DGRAM) as dns, socket.create_server((ADDRESS, 443)) as peer:
        dns.bind(("127.0.0.1", 53))
        program, questions = subprocess.Popen(command, stdout=sys.stderr), 0
        while peer not in (ready := select.select([dns, peer], [], [], 0.1)[0]):
            if program.poll() is not None:
                sys.exit("the program ended without a call")
            if ready:
                query, sender = dns.recvfrom(512)
                dns.sendto(answer(query), sender)
                questions += 1
        program.kill()
        print(questions)


if __name__ == "__main__":
    main(sys.argv[1:])
